"""Changes of members: who votes, as each node knows it from its log.

A configuration is an entry of the log. A node uses the latest one in its log, committed or not (Ongaro's dissertation, section 4.1). The spec asks for
quorums of nodes, and gets those of the configuration that the node of the step uses.

Raft is safe as long as any two quorums that may decide at the same time share a node. The rules for a change see to that (`broken_rule`).

Fixed members may commit with more or fewer nodes than a majority (Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016). An election then needs
enough nodes to share one with every commit, and still a majority: a term must have only one leader.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Sequence
from itertools import combinations, product

from model_check.behaviour.wording import listed
from model_check.traces.ionian.lines import Configuration, Header, ShownEntry
from model_check.traces.raft_rules import CHANGE_AFTER_COMMIT, JOINT_CHANGE, NAMED, TERM_BEFORE_CHANGE
from model_check.traces.reasons import Reason
from spec.replicated_log import Entry


class Members:
    """The configurations in a trace."""

    def __init__(self, header: Header) -> None:
        self.first = Configuration(header.voters or header.nodes)
        self.place = {name: place for place, name in enumerate(header.nodes)}
        self.commit_quorum = header.commit_quorum
        self._found: dict[tuple[int, int], Configuration] = {}
        """By the index and the term of an entry, which identify it in all logs."""

    def note(self, before: int, entries: Iterable[ShownEntry]) -> None:
        """Note the configurations among the entries after an index."""
        for index, (term, command) in enumerate(entries, before + 1):
            if isinstance(command, Configuration):
                self._found.setdefault((index, term), command)

    def latest(self, log: Sequence[Entry], last: int) -> tuple[int, Configuration]:
        """The latest configuration in a log up to an index, and where it stands. Index 0 is the beginning."""
        index = max((index for index, term in self._found if index <= last and log[index - 1].term == term), default=0)
        return index, self._found[index, log[index - 1].term] if index else self.first

    def quorums(self, configuration: Configuration, commits: bool) -> tuple[frozenset[int], ...]:
        """The quorums of a configuration for a commit or else for an election, by the nodes' positions in the header."""
        voters, old_voters = (tuple(self.place[name] for name in group) for group in configuration)
        if self.commit_quorum is None:
            return _quorums(voters, old_voters)
        return _of_size(voters, self.commit_quorum if commits else max(len(voters) - self.commit_quorum, len(voters) // 2) + 1)


@functools.lru_cache(maxsize=64)
def _of_size(voters: tuple[int, ...], size: int) -> tuple[frozenset[int], ...]:
    return tuple(map(frozenset, combinations(voters, size)))


@functools.lru_cache(maxsize=64)
def _quorums(voters: tuple[int, ...], old_voters: tuple[int, ...]) -> tuple[frozenset[int], ...]:
    """The majorities of the voters, in a joint configuration each together with a majority of the old voters."""
    new, old = (_of_size(group, len(group) // 2 + 1) for group in (voters, old_voters))
    return tuple(a | b for a, b in product(new, old)) if old_voters else new


def broken_rule(name: str, index: int, old: Configuration, new: Configuration, commit_index: int, commits_own_term: bool) -> Reason | None:
    """The rule that forbids a leader to append a configuration; None if it may.

    Args:
        name: The leader.
        index: Where the present configuration stands in the log.
        old: The present configuration.
        new: The one that the leader appends.
        commit_index: The leader's commit index.
        commits_own_term: Whether the leader has committed an entry of its term.
    """
    changed = sorted(map(str, {*old.voters} ^ {*new.voters}))
    if index > commit_index:
        return Reason(f"{name} must not append another change of members yet: the one at entry {index} is not committed", CHANGE_AFTER_COMMIT)
    if old.old_voters and (changed or new.old_voters):
        return Reason(f"{name} must first end the joint configuration: the next one must have the voters {listed(map(str, old.voters))}", JOINT_CHANGE)
    if new.old_voters and {*new.old_voters} != {*old.voters}:
        return Reason(f"{name} must begin the joint configuration with the old_voters {listed(map(str, old.voters))}", JOINT_CHANGE)
    if old.old_voters or new.old_voters or not changed:
        return None
    if len(changed) > 1:
        why = f"{name} must not change {listed(changed)} at once: this needs a joint configuration"
        return Reason(why, NAMED["a simple change concerns one voter"])
    if not commits_own_term:
        return Reason(f"{name} must not change the members yet: it has not committed an entry of its term", TERM_BEFORE_CHANGE)
    return None
