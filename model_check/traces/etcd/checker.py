"""Checks a trace of etcd/raft against `spec/raft_family/etcd_raft/`.

It explains line after line, and backtracks if a line is invalid.

Most lines have one explanation. The others are choices (`explanations.py`). If a line is invalid,
the search returns to the latest choice on which this line depends; a change at any other choice
would not help. A line depends on the choices made at its node, and at the nodes from which that
node has received messages. If all explanations at a choice fail, the search returns to the earlier
choices on which any of these failures depends. `invalid` means that no explanation is left.

Choices multiply, and most are irrelevant to a failure that seems to depend on them. Heuristic: if
all explanations at a choice lead to the same failures, the search does not return to that choice
for them. A trace that is found invalid in this way is checked a second time without the heuristic.
`search_budget.py` limits both searches.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.traces.etcd.after_mismatch import take_as_given
from ionian.model_check.traces.etcd.explanations import ways
from ionian.model_check.traces.etcd.initial_state import initial_state
from ionian.model_check.traces.etcd.lines import Event, WireMessage
from ionian.model_check.traces.etcd.search_budget import SearchBudget, concerns_members
from ionian.model_check.traces.etcd.state import Phase, Replay, Way
from ionian.model_check.traces.verdict import Findings, InvalidLine, TraceMismatch
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.language import Step
from ionian.spec.raft_family.etcd_raft.records import ConfigAt, Node

MAX_RETRIES = 5_000
"""The search may return to a choice this often. Then the trace is undecided."""

type Outcome = frozenset[tuple[int, str, str]]
"""Failures. Each has the position of the line among the events, the step,
and the wrong field with its value in the spec, if a field is wrong.
"""
type Choices = frozenset[int]
"""Positions, among the events, of lines with several explanations."""
type WayKey = tuple[Any, ...]
_NONE: Choices = frozenset()


@dataclass(slots=True)
class _Choice:
    """A line with several explanations.

    Attributes:
        position: The line's position among the events.
        mark: The run's mark before the line. `phases` and `past` are also from before it.
        ways: The explanations that have not been tried.
        blamed: The earlier choices on which this line's explanations, or the failures after them,
            depend.
        taken: The explanation that is being tried.
        led: The failures that followed from the explanations tried so far.
    """

    position: int
    mark: int
    phases: dict[Node, Phase]
    past: dict[Node, Choices]
    ways: Iterator[Way]
    blamed: Choices
    taken: WayKey = ()
    led: set[Outcome] = field(default_factory=set)


def behaviour(
    events: list[Event], most: int, invalid: int | None = None
) -> tuple[Trace, tuple[str, ...]]:
    """The spec's steps up to the farthest line reached, and the trace's names of the nodes.

    Only the last `most` steps are kept.
    """
    checker = TraceChecker(events)
    verdict, _, _ = checker.check(invalid)
    cluster = checker.replay.cluster
    run = Run(cluster.protocol, initial_state(cluster))
    for step, line in (
        _steps_with_lines(checker.replay.run) if verdict == "valid" else checker.farthest_steps
    ):
        run.line = line
        run.take(step.action, *(value for _, value in step.arguments))
    return run.behaviour(most), tuple(str(number) for number in cluster.nodes)


def _steps_with_lines(run: Run) -> list[tuple[Step, int]]:
    return list(zip(run.steps, run.lines, strict=True))


def check_all(
    events: list[Event], decided: Callable[[Findings], None] = lambda _: None
) -> tuple[Findings, tuple[InvalidLine, ...]]:
    """Check a trace, and continue after each invalid line. Uses the heuristic.

    `decided` gets the findings before the check continues.
    """
    checker, found = TraceChecker(events), list[InvalidLine]()
    verdict, _, line = first = checker.check()
    decided(first)
    while line is not None:
        found.append(line)
        if verdict == "undecided":
            break
        checker.accept_invalid_line()
        verdict, _, line = checker.check()
    return first, tuple(found)


def check(events: list[Event]) -> Findings:
    """Check a trace: first with the heuristic, then without it if the result depends on it."""
    first = TraceChecker(events)
    found = first.check()
    if found[0] != "invalid" or not first.used_heuristic or first.effort.is_spent:
        return found
    effort = first.effort.for_members() if first.concerns_members else first.effort
    second = TraceChecker(events, False, effort, first.farthest)
    exact = second.check()
    has_ended = exact[0] != "undecided" and not second.used_heuristic
    return exact if has_ended or exact[0] == "valid" or second.farthest > first.farthest else found


def check_again(events: list[Event], invalid: int) -> Findings:
    """Check a trace whose invalid line is known, without searching for a way around that line."""
    found = TraceChecker(events).check(invalid)
    return found if found[1] == invalid else check(events)


class TraceChecker:
    """Explains the lines of one trace, in order.

    Attributes:
        retries: How often the search has returned to a choice.
        used_heuristic: Whether a choice was excluded by the heuristic, or by the budget.
        effort: How many lines may be explained again.
        farthest: The position of the farthest invalid line among the events.
        invalid_line: That line, with the reason.
        concerns_members: Whether that reason may follow from a much earlier choice.
        farthest_steps: The steps of the spec up to that line, each with the line that it explains.
    """

    def __init__(
        self,
        events: list[Event],
        uses_heuristic: bool = True,
        effort: SearchBudget | None = None,
        reached: int = -1,
    ) -> None:
        self.events = events
        self.replay = Replay(events)
        self.uses_heuristic = uses_heuristic
        self.effort = effort or SearchBudget.for_trace(events)
        self._reached = reached
        """The position of the farthest line that any search has begun to explain."""
        self.farthest = -1
        self.invalid_line: InvalidLine | None = None
        self.concerns_members = False
        self.farthest_steps: list[tuple[Step, int]] = []
        self._phases = dict(self.replay.phases)
        """The nodes' phases before the current line."""
        self._before = self.replay.run.state, self._phases
        """The state before the farthest invalid line."""
        self._forget_choices()

    def _forget_choices(self) -> None:
        """Make the explanations of all lines so far final."""
        self.retries = 0
        self.used_heuristic = False
        self._choices: list[_Choice] = []
        # The choices on which nodes, messages and configurations depend.
        self._past: dict[Node, Choices] = dict.fromkeys(self.replay.phases, _NONE)
        self._origin: dict[WireMessage | ConfigAt, Choices] = {}
        # Combinations of explanations that have failed: latest line -> its explanation -> the
        # others {line: explanation}, and the failures.
        self._failed: defaultdict[int, dict[WayKey, list[tuple[dict[int, WayKey], Outcome]]]] = (
            defaultdict(dict)
        )
        # For each set of failures, the choices that the heuristic takes to be irrelevant.
        self._irrelevant: defaultdict[Outcome, set[int]] = defaultdict(set)
        # The choices whose explanations have all been tried for the farthest failure.
        self._tried: set[int] = set()

    def check(self, invalid: int | None = None) -> Findings:
        """Check the trace once. A failure at the position `invalid` is final."""
        replay = self.replay
        while replay.position < len(self.events):
            if self._gives_up():
                self.used_heuristic = True
                return self._refusal()
            choice = self._choice_here()
            while not self._finds_way(choice):
                outcome = self._outcome(choice)
                blamed = [c for c in self._choices if c.position in choice.blamed]
                if not blamed or self.farthest == invalid:
                    return self._refusal()
                if self.retries == MAX_RETRIES:
                    return "undecided", self.farthest, self.invalid_line
                choice = self._go_back(blamed, outcome)
            replay.position += 1
        return "valid", len(self.events), None

    def _gives_up(self) -> bool:
        """Whether the search has repeated enough lines, and is still before the one that fails."""
        if not self.effort.is_spent or self.replay.position > self._reached:
            return False
        return not (self.uses_heuristic and self.concerns_members)

    def _refusal(self) -> Findings:
        line = self.invalid_line and replace(self.invalid_line, presumed=self.used_heuristic)
        return "invalid", self.farthest, line

    def accept_invalid_line(self) -> None:
        """Take the invalid line as given, and go to the next one.

        The explanations of all lines before it are final.
        """
        replay, (state, phases) = self.replay, self._before
        replay.run, replay.phases, replay.position = (
            Run(replay.cluster.protocol, state),
            phases,
            self.farthest,
        )
        take_as_given(replay, self.events[self.farthest])
        replay.position += 1
        self._forget_choices()

    def _choice_here(self) -> _Choice:
        """The current line with its possible explanations."""
        replay = self.replay
        event = self.events[replay.position]
        replay.quiet = replay.position <= self.farthest
        self.effort.repeated = self.effort.repeated + 1 if replay.position <= self._reached else 0
        self._reached = max(self._reached, replay.position)
        self._phases = dict(replay.phases)
        found = ways(replay, event, replay.cluster.nodes[event.node])
        if len(found) <= 1:
            return _Choice(replay.position, replay.run.mark(), {}, {}, iter(found), _NONE)
        self._choices.append(
            _Choice(
                replay.position,
                replay.run.mark(),
                self._phases,
                dict(self._past),
                iter(found),
                self._depends_on(event),
            )
        )
        return self._choices[-1]

    def _finds_way(self, choice: _Choice) -> bool:
        """Try the remaining explanations of a line.

        If all fail, remove the line from the choices.
        """
        event, replay = self.events[choice.position], self.replay
        replay.run.line = event.line
        refusal: TraceMismatch | None = None
        applied = replay.run.peek("applied", replay.cluster.nodes[event.node])
        for way in choice.ways:
            known = (
                self._known_failure(choice.position, way.args)
                if choice.position in self._failed
                else None
            )
            if known is not None:
                choice.blamed |= known[0]
                choice.led.add(known[1])
                continue
            try:
                way()
            except TraceMismatch as mismatch:
                refusal = refusal or mismatch
                choice.led.add(
                    frozenset(
                        {
                            (
                                choice.position,
                                mismatch.action,
                                "" if mismatch.place else mismatch.conjunct,
                            )
                        }
                    )
                )
                choice.blamed |= self._depends_on(event, mismatch)
                replay.run.back(choice.mark)
                replay.phases.update(choice.phases)
                continue
            choice.taken = way.args
            self._note(event, choice, applied)
            return True
        if self._choices and self._choices[-1] is choice:
            self._choices.pop()
        if choice.position > self.farthest:
            self.farthest = choice.position
            self._tried.clear()
            self.farthest_steps, self._before = (
                _steps_with_lines(replay.run),
                (replay.run.state, self._phases),
            )
            why = "every way to explain this line contradicts an earlier line"
            refusal = refusal or TraceMismatch("", "", why)
            self.invalid_line = self._invalid_line(event, refusal)
            self.concerns_members = concerns_members(replay, choice.position, refusal)
        return False

    def _outcome(self, choice: _Choice) -> Outcome:
        """All failures that followed from the explanations of a line.

        With the heuristic, irrelevant choices are removed from `blamed`.
        """
        outcome: Outcome = frozenset().union(*choice.led)
        if self.uses_heuristic:
            if len(choice.led) == 1:
                self._irrelevant[outcome].add(choice.position)
            self.used_heuristic |= not self._irrelevant[outcome].isdisjoint(choice.blamed)
            choice.blamed -= self._irrelevant[outcome]
        if any(position == self.farthest for position, _, _ in outcome):
            self._tried.add(choice.position)
            if self.effort.is_spent:
                self.used_heuristic |= not self._tried.isdisjoint(choice.blamed)
                choice.blamed -= self._tried
        return outcome

    def _go_back(self, blamed: list[_Choice], outcome: Outcome) -> _Choice:
        """Return to the latest of the choices in `blamed`, and undo everything after it."""
        *others, latest = blamed
        latest.led.add(outcome)
        self.retries += 1
        self._failed[latest.position].setdefault(latest.taken, []).append(
            ({c.position: c.taken for c in others}, outcome)
        )
        latest.blamed |= frozenset(c.position for c in others)
        del self._choices[self._choices.index(latest) + 1 :]
        self.replay.run.back(latest.mark)
        self.replay.phases, self._past = dict(latest.phases), dict(latest.past)
        self.replay.position, self.replay.quiet = latest.position, True
        return latest

    def _known_failure(self, position: int, way: WayKey) -> tuple[Choices, Outcome] | None:
        """The earlier choices with which this explanation is known to fail, and the failures.

        Returns None if it is not known to fail.
        """
        found = self._failed[position].get(way)
        if found is None:
            return None
        taken = {c.position: c.taken for c in self._choices}
        return next(
            (
                (frozenset(others), outcome)
                for others, outcome in found
                if others.items() <= taken.items()
            ),
            None,
        )

    # --- what depends on what

    def _depends_on(self, event: Event, mismatch: TraceMismatch | None = None) -> Choices:
        """The choices on which a line's explanations, or its failure, depend."""
        if mismatch is not None and mismatch.action == "hear_of_term":
            return frozenset(c.position for c in self._choices)
        n, m = self.replay.cluster.nodes[event.node], event.message
        found = self._past[n]
        if m is not None and event.name.startswith("Receive"):
            return (
                found | self._origin.get(m, _NONE) | self._past[self.replay.cluster.nodes[m.source]]
            )
        if event.name == "InitState" or (event.name == "ApplyConfChange" and not event.conf[0]):
            return found | self._of_configs(Index(0))
        if m is None or m.type == "MsgSnap" or m.source == m.target:
            return found | self._of_configs(self.replay.run.peek("applied", n) + 1)
        return found

    def _of_configs(self, first: Index) -> Choices:
        """The choices on which the recorded configurations from position `first` on depend."""
        return _NONE.union(
            *(
                self._origin.get(c, _NONE)
                for c in self.replay.run.peek("configs")
                if c.index >= first
            )
        )

    def _note(self, event: Event, choice: _Choice, applied: Index) -> None:
        """Record the choices on which the node depends after its line."""
        n, m = self.replay.cluster.nodes[event.node], event.message
        past = self._past[n]
        if choice.phases:
            past |= {choice.position}
        if m is not None and event.name.startswith("Receive"):
            # If no line shows the sending of a snapshot, the snapshot depends on everything that
            # its sender depends on.
            origin = self._origin.get(m, self._past[self.replay.cluster.nodes[m.source]])
            past = past if origin <= past else past | origin
        if event.name == "InitState" and not choice.phases:
            past |= self._of_configs(Index(0))
        elif self.replay.run.peek("applied", n) != applied:
            past |= self._of_configs(min(self.replay.run.peek("applied", n), applied + 1))
            self._origin.update(
                (member, past)
                for name, _, member in self.replay.run.added(choice.mark)
                if name == "configs"
            )
        if m is not None and event.name.startswith("Send"):
            origin = self._origin.setdefault(m, past)
            if origin is not past:
                self._origin[m] = origin | past
        self._past[n] = past

    def _invalid_line(self, event: Event, mismatch: TraceMismatch) -> InvalidLine:
        state = self.replay.cluster.describe(self.replay.run, self.replay.cluster.nodes[event.node])
        return InvalidLine(event.line, f"node {event.node}", mismatch, state)
