"""What the proof with changes of members covers, assumes and leaves out."""

from __future__ import annotations

from dataclasses import replace

from ionian.model_check.symbolic.proving.scope import Limit
from ionian.proofs.code.raft import scope as fixed

DEFAULT_IDS = 3
"""Changes of members have no proof for any size. By default, they are among so many ids."""
_FIRST_VOTERS = Limit(
    "for changes: duty 11, sorted first voters, and a faithful encoding",
    "All nodes have `dynamic_members`. `Replica` and `serve` sort the voters. That encoded members "
    "are read as they were written is tested, for each configuration of three ids.",
)
_ONLY_THESE_SEND = Limit(
    "with dynamic_members, only the cluster's ids send",
    "These are the fixed voters, or the ids among which the members change.",
)
_MORE_IDS = Limit(
    "changes among more ids",
    "The ids of a cluster's whole life count, so to replace one of three members takes four. "
    "`--members --nodes N` takes N ids. "
    "Changes in larger clusters are [tested](../docs/check-a-refactor.md).",
)


def _with(limits: tuple[Limit, ...], old: Limit, *new: Limit) -> tuple[Limit, ...]:
    place = limits.index(old)
    return *limits[:place], *new, *limits[place + 1 :]


SCOPE = replace(
    fixed.SCOPE,
    file=__file__,
    proved={
        "encoding": "Members.encode members_in Snapshot.members",
        "members": """Members.voters Members.old_voters Members.learners Members.next_voters
            Members.nodes Members.is_settled""",
        "batches": "",
        "quorums": "",
        "configurations": "",
        "latest_members": "",
        "change_members": """Raft.change_members Raft.change_members(learners)
            Raft.change_members(voters:Iterable[int])
            Raft.change_members(learners:Iterable[int])""",
        **fixed.SCOPE.proved,
    },
    assumptions=_with(
        fixed.SCOPE.assumptions, fixed.ONLY_VOTERS_SEND, _ONLY_THESE_SEND, _FIRST_VOTERS
    ),
    exclusions=_with(fixed.SCOPE.exclusions, fixed.CHANGES, _MORE_IDS),
)
