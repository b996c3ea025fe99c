"""Limits the backtracking that looks for another explanation of the lines before a failing one.

The explanations of all earlier choices multiply, so trying them all can take minutes. But every
line shows the term, vote, commit index, role, log length and voters of its node, so a wrong choice
about these fails soon. The search therefore repeats about as many lines as the trace has.

A wrong choice about members can stay hidden for long: no line shows the learners, nor a change that
waits in the log. For such a failure the search continues, and tries each choice once more. It does
not if other lines rule out the failing one: then no choice can make the trace valid.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.state import Replay
from ionian.model_check.traces.verdict import TraceMismatch

LEAST_LINES = 2_000
"""The search may repeat this many lines, however short the trace is."""

_FOR_MEMBERS = 4
_SHOWN = re.compile(r"(state\.\w+|role|log|name) == ")
_OF_MEMBERS = re.compile(r"conf|member|promotable|change|recount|agreed|self\.(won|lost)")
_STEPS_OF_MEMBERS = ("apply_change", "reject_change", "restore")


@dataclass
class SearchBudget:
    """The lines that may still be explained again before the search must get farther."""

    allowed: int
    repeated: int = 0

    @staticmethod
    def for_trace(events: Sequence[Event]) -> SearchBudget:
        """The budget for a whole trace."""
        return SearchBudget(max(len(events), LEAST_LINES))

    def for_members(self) -> SearchBudget:
        """A new, larger budget for a second search about membership."""
        return SearchBudget(self.allowed * _FOR_MEMBERS)

    @property
    def is_spent(self) -> bool:
        """Whether the search has repeated all the lines that it may."""
        return self.repeated >= self.allowed


def concerns_members(replay: Replay, position: int, mismatch: TraceMismatch) -> bool:
    """Whether the failure of a line may follow from a much earlier choice about members."""
    if _SHOWN.match(mismatch.conjunct) or mismatch.conjunct.startswith("is_majority"):
        return False
    cluster = replay.cluster
    if cluster.contradicts_change(position):
        return False
    if "is_member" in mismatch.conjunct and _sends_to_non_member(replay, position):
        return False
    if mismatch.conjunct.startswith("conf == "):
        # Only the line after a change shows the voters that it has led to.
        events = cluster.events
        own = (at for at in reversed(range(position)) if events[at].node == events[position].node)
        before = next(own, None)
        if before is None or events[before].name != "ApplyConfChange":
            return False
        return not cluster.contradicts_change(before)
    return mismatch.action in _STEPS_OF_MEMBERS or _OF_MEMBERS.search(mismatch.conjunct) is not None


def _sends_to_non_member(replay: Replay, position: int) -> bool:
    """Whether a leader sends to a node that is not a voter and cannot be a learner."""
    cluster, event = replay.cluster, replay.cluster.events[position]
    if event.name != "SendAppendEntriesRequest":
        return False
    if any(event.wire.target in voters for voters in event.conf):
        return False
    # These include the configurations with which the trace begins.
    learners = [known.config.learners for known in replay.run.peek("configs")]
    learners += [change.learners for change in cluster.proposals_before(position)]
    return not any(cluster.nodes[event.wire.target] in some for some in learners)
