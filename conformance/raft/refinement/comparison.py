"""Compares a Raft cluster with the spec after each event, wherever either can have changed.

An event at a node changes only this node and the messages. So does a step of the spec
(`tests/model_check/shared/test_effects.py` checks it). So it is enough to compare this node, in
its log the positions that were written, and the messages that are new on either side.
"""

from collections.abc import Iterable, Sequence

from ionian.conformance.oracles.checker import Sent, changed_cells, unknown_messages
from ionian.conformance.oracles.violation import Difference
from ionian.conformance.raft.refinement import mapping
from ionian.conformance.raft.refinement.mapping import NodeState, View
from ionian.conformance.raft.refinement.steps import NodeEvent
from ionian.conformance.raft.refinement.translation import Translation
from ionian.impl.raft import Ready, messages
from ionian.language.values import show
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.words.wording import counted
from ionian.model_check.traces.ionian.initial_disks import common_length
from ionian.spec.abstract.replicated_log import Entry

UNCHANGED = 1 << 62
_IN_VIEW = ("voted_for", "current_term", "role")


class Comparison:
    """Compares one cluster with one run of the spec."""

    def __init__(self, run: Run, translation: Translation, nodes: Iterable[NodeState]) -> None:
        self.run, self.translation = run, translation
        self._low = {s.node: UNCHANGED for s in nodes}
        """For each log, the first position written since the last comparison."""

    def note(self, s: NodeState, first: int | None) -> None:
        """Remember that the log may have changed from an index of the code on."""
        if first is not None:
            self._low[s.node] = min(self._low[s.node], max(first - s.origin.last_index, 1))

    def note_written(self, s: NodeState, e: NodeEvent) -> None:
        """Remember where an event wrote to the log."""
        m = e.message
        if type(m) is messages.AppendEntries:
            self.note(s, m.prev_log_index + 1)
        elif type(m) is messages.InstallSnapshot:
            self.note(s, 1)
        if e.appended is not None:
            self.note(s, e.appended.first_index)

    def of_view(self, s: NodeState, view: View) -> list[Difference]:
        """Compare the main variables with a view that the spec does not see yet.

        This finds the exact event that is wrong.

        A node may know of fewer committed entries than the spec, but not of more.
        """
        run, n = self.run, s.node
        found = self._of_variables(
            s, _IN_VIEW, [s.numbering.vote(view.voted_for), view.current_term, view.role]
        )
        held, length = len(run.peek("log", n)), view.last_index - s.origin.last_index
        if held != length:
            first = min(held, length) + 1
            found.append(Difference("log", repr(n), _entries(held), _entries(length), first))
        return found + self._of_commit(s, view)

    def of_event(self, s: NodeState, e: NodeEvent) -> list[Difference]:
        """Compare the view after an event, and the other variables that its steps explain."""
        found = self.of_view(s, e.view)
        for step in e.chosen:
            if step.variable and step.variable not in View._fields:
                differences = self._of_variables(s, [step.variable], [step.value])
                found += [each for each in differences if each not in found]
        return found

    def of_node(self, s: NodeState) -> list[Difference]:
        """Compare all variables of one node."""
        found = self._of_variables(s, mapping.VARIABLES, mapping.values(s))
        return found + self._of_commit(s, s.view) + self._of_log(s)

    def _of_variables(
        self, s: NodeState, names: Sequence[str], values: list[object]
    ) -> list[Difference]:
        in_spec = self.run.peek_each(names, s.node)
        if in_spec == values:
            return []
        return [
            Difference(name, repr(s.node), spec, value)
            for name, spec, value in zip(names, in_spec, values, strict=True)
            if spec != value
        ]

    def _of_commit(self, s: NodeState, view: View) -> list[Difference]:
        """The commit index never falls, and is never beyond the spec's.

        It may lag behind: a node may learn of a commit later.
        """
        spec, found = self.run.peek("commit_index", s.node), view.commit_index
        if s.commit_index <= found <= s.origin.last_index + int(spec):
            return []
        return [Difference("commit_index", repr(s.node), spec, found - s.origin.last_index)]

    def _of_log(self, s: NodeState) -> list[Difference]:
        held, low = self.run.peek("log", s.node), self._low[s.node]
        self._low[s.node] = UNCHANGED
        if s.unwritten is not None:
            low = min(low, s.unwritten.first_index - s.origin.last_index)
        last = mapping.last_index(s)
        if len(held) == last < low:
            return []
        start = min(low, len(held) + 1, last + 1) - 1
        mapped = mapping.log(s, self.translation, start + 1)
        return [] if tuple(held[start:]) == mapped else [_first_difference(s, start, held, mapped)]

    def of_messages(
        self, mark: int, sent: Sequence[messages.Message], carried: Sent = ()
    ) -> list[Difference]:
        """The messages of a node, and their records, that the spec has not sent."""
        if not sent or len(self._low) == 1:
            return []  # a single node sends nothing; in the spec it sends messages to itself
        return unknown_messages(self.run, mark, [*self.translation.translate_all(sent), *carried])

    def applied(self, s: NodeState, ready: Ready) -> str:
        """What is wrong with the entries that a node applies.

        The result is empty if they are the next committed ones.
        """
        name, committed = f"n{s.host.id}", ready.committed
        if ready.snapshot is not None:
            s.applied = ready.snapshot.last_index
        if committed is None:
            return ""
        first, last = committed.first_index, committed.last_index
        if first != s.applied + 1:
            wrong = (
                f"applies entry {first} again"
                if first <= s.applied
                else f"skips entry {s.applied + 1} and applies entry {first}"
            )
            return f"{name} {wrong}; it had applied the entries up to {s.applied}"
        if last > s.view.commit_index:
            return (
                f"{name} applies entries up to {last}, but has committed only entries up to "
                f"{s.view.commit_index}"
            )
        held = self.run.peek("log", s.node)[s.origin.position(first - 1) : s.origin.position(last)]
        if self.translation.as_applied(held) != self.translation.entries(committed):
            return f"{name} applies other entries at {first}..{last} than its log holds"
        s.applied = last
        return ""

    # --- For the report

    def changes(
        self, s: NodeState, after: View | None, sent: Sequence[messages.Message]
    ) -> list[str]:
        """What an event changed, a line for each variable.

        The run must be in the state before the event.
        """
        run, n, view = self.run, s.node, (after or s.view).in_spec(s.origin)
        shown = after or s.host.disk.storage.hard_state()
        values = {
            "current_term": shown.current_term,
            "voted_for": s.numbering.vote(shown.voted_for),
            "role": view.role,
            "commit_index": view.commit_index,
        }
        lines = changed_cells(run, {(name, (n,)): value for name, value in values.items()})
        held = run.peek("log", n)
        if len(held) != view.last_index:
            lines.append(
                f"log[{n!r}]: {_entries(len(held))} -> {view.last_index}, "
                f"the last of term {view.last_term}"
            )
        translated = dict.fromkeys(self.translation.translate_all(sent))
        return lines + [
            f"{variable}: + {show(m)}" for variable, m in translated if m not in run.peek(variable)
        ]


def _entries(count: int) -> str:
    return counted(count, "entry", "entries")


def _first_difference(
    s: NodeState, start: int, held: Sequence[Entry], mapped: Sequence[Entry]
) -> Difference:
    there = held[start:]
    at = common_length(there, mapped)
    return Difference(
        "log",
        f"{s.node!r}, from {start + at + 1} on",
        tuple(there[at : at + 3]),
        tuple(mapped[at : at + 3]),
        start + at + 1,
    )
