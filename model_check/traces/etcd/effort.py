"""How long the search looks for another explanation of the lines before one that fails.

The explanations of all earlier choices multiply, so trying them all can take minutes. But every
line shows the term, vote, commit index, role, log length and voters of its node, so a wrong choice
about these fails soon. The search therefore repeats about as many lines as the trace has.

A wrong choice about members can stay hidden for long: no line shows the learners, nor a change
that waits in the log. For such a failure the search goes on, and tries each choice once more.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from model_check.traces.etcd.lines import Event
from model_check.traces.verdict import TraceMismatch

LEAST_LINES = 2_000
"""The search may repeat so many lines, however short the trace is."""

_FOR_MEMBERS = 4
_SHOWN = re.compile(r"(state\.\w+|role|log|name) == ")
_OF_MEMBERS = re.compile(r"conf|member|promotable|change|recount|agreed|self\.(won|lost)")
_STEPS_OF_MEMBERS = ("apply_change", "reject_change", "restore")


@dataclass
class Effort:
    """The lines that may still be explained again before the search must get farther."""

    allowed: int
    repeated: int = 0

    @staticmethod
    def for_trace(events: Sequence[Event]) -> Effort:
        """The effort that a whole trace is worth."""
        return Effort(max(len(events), LEAST_LINES))

    def for_members(self) -> Effort:
        """A new and greater effort, for a second search about members."""
        return Effort(self.allowed * _FOR_MEMBERS)

    @property
    def is_spent(self) -> bool:
        """Whether the search has repeated all the lines that it may."""
        return self.repeated >= self.allowed


def concerns_members(events: Sequence[Event], position: int, mismatch: TraceMismatch) -> bool:
    """Whether the failure of a line may follow from a much earlier choice about members."""
    if _SHOWN.match(mismatch.conjunct) or mismatch.conjunct.startswith("is_majority"):
        return False
    if mismatch.conjunct.startswith("conf == "):
        # Only the line after a change shows the voters that it has led to.
        node = events[position].node
        own = (event for event in reversed(events[:position]) if event.node == node)
        before = next(own, None)
        return before is not None and before.name == "ApplyConfChange"
    return mismatch.action in _STEPS_OF_MEMBERS or _OF_MEMBERS.search(mismatch.conjunct) is not None
