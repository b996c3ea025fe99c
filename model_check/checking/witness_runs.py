"""Finds real runs to the witnesses and actions of a spec, after a search by rounds.

The boxes of rounds cannot show that a state is reached. So runs are sought, the cheapest way first:

1. a width search under CPython, in the smallest scope, and then with only the nodes cut;
2. routes through the boxes of the rounds, the early rounds first;
3. plain boxes, in the smallest scope with one sort raised, and at last in the requested scope.

Each run is replayed in the requested scope. The runs that have shown something are cached. What
they leave open was sought in vain, so the next check does not try again.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from ionian.language import ir
from ionian.language.types import BOOL
from ionian.model_check.checking.smaller_searches import (
    Memo,
    end_if_cut_short,
    in_scopes,
    only_for_a_run,
)
from ionian.model_check.checking.stored_runs import replay, texts_of, with_more_nodes
from ionian.model_check.explore.choose.stage import choose
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import AuditError, Stopped, end_after
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import Request, Unsuited
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.goal_runs import runs_to
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.explore.search.stage import search
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Trace
from ionian.platforms.garbage import rare_collections
from ionian.platforms.progress import aside
from ionian.platforms.time_limit import seconds_on_clock
from ionian.spec.language import IonianError, Protocol, State

MAX_STEPS = 40_000
"""The steps that the width search may try."""
SECONDS_PER_SCOPE = 2.0
"""The nominal seconds of plain boxes."""


def with_witness_runs[R: Result](request: Request, result: R) -> R:
    """A result with all that runs have reached. Raises AuditError if one has a violation."""
    if result.guided_runs is None or not result.found_nothing:
        return result
    runs = _Runs(request, result)
    # No run is sought for what an earlier search has reached, and that search may not run again.
    memo = Memo(request, "witnesses", MAX_STEPS, SECONDS_PER_SCOPE, sorted(runs.missing()))
    try:
        with aside("looking for runs to the witnesses"), rare_collections(), effort.only(()):
            if (known := memo.read()) is None:
                runs.find()
                memo.write(runs.kept)
            for steps in known or ():
                runs.note(replay(request.protocol, steps))
    except KeyboardInterrupt:
        result = replace(result, stopped="interrupted")
    except Stopped, MemoryError:
        pass  # the verdict is complete, and names what no run has reached
    return replace(result, witnesses=runs.depths, coverage=runs.coverage)


class _Runs:
    """What the runs in the requested scope have reached."""

    def __init__(self, request: Request, result: Result) -> None:
        assert result.guided_runs is not None
        self.protocol, self.options = request.protocol, request.options
        self.guided_runs = result.guided_runs
        self.checks = Checks(self.protocol, self.options.properties, ())
        self.depths = dict.fromkeys(each.name for each in self.checks.witnesses) | result.witnesses
        if self.options.refinement:  # its result names no witness
            self.checks.witnesses = ()
        self.coverage = {name: replace(count) for name, count in result.coverage.items()}
        self.kept: list[list[str]] = []

    def witnesses(self) -> list[ir.Property]:
        """Those that no run has reached."""
        return [each for each in self.checks.witnesses if self.depths[each.name] is None]

    def missing(self) -> set[str]:
        """The names of these, and of the actions that no run has taken."""
        idle = (name for name, count in self.coverage.items() if not count.enabled)
        return {*idle, *(each.name for each in self.witnesses())}

    def find(self) -> None:
        """Search until nothing is missing, or all ways are tried."""
        sorts = self.protocol.sort_names()
        small = {name: 2 if sort.ordered else 3 for name, sort in sorts.items()}
        few_nodes = {name: small[name] for name in sorts if not sorts[name].ordered}
        for protocol in in_scopes(self.protocol, [small, few_nodes]):
            found = list(runs_to(protocol, self.missing(), MAX_STEPS, self._check_time))
            # The latest runs are the longest, and pass most of the other goals.
            for goal, run in reversed(found):
                self._replay(goal, run)
        for witness in self.witnesses():
            if not witness.on_step:
                self._note_until({witness.name}, self._guided(witness))
        self._note_until(set(self.coverage), self._guided(None))
        least = small | {name: 1 for name, sort in sorts.items() if sort.position}
        raised = ({other: least[other] for other in least if other != name} for name in least)
        for protocol in in_scopes(self.protocol, [*raised, few_nodes, {}]):
            if not self.witnesses():
                return
            for goal, run in self._by_boxes(protocol):
                self._replay(goal, run)

    def note(self, run: Trace) -> None:
        """Count a run of the requested scope, if it reaches something new."""
        self._check_time()
        states, missing = run.states, self.missing()
        depths, taken = dict(self.depths), [step.action for step, _ in run.steps]
        for depth, state in enumerate(states):
            self.checks.witness(depths, depth, state)
            if depth:
                self.checks.witness(depths, depth, states[depth - 1], state)
        # A run has no step that changes nothing, such as sending a message again.
        for action in self.protocol.ir.actions:
            is_open = action.name in missing and action.name not in taken
            if is_open and any(_is_enabled(self.protocol, action, state) for state in states):
                taken.append(action.name)
        if missing.isdisjoint([*taken, *(name for name in depths if depths[name] is not None)]):
            return
        for state in states:
            if name := self.checks.state(state):
                raise AuditError.at(state, f"the boxes miss a violation of `{name}`")
        self.depths = depths
        for name in taken:
            self.coverage[name].enabled += 1
        self.kept.append(texts_of(run))

    def _check_time(self) -> None:
        end_after(self.options.max_time, seconds_on_clock())

    def _note_until(self, goals: set[str], runs: Iterator[Trace]) -> None:
        while goals & self.missing() and (run := next(runs, None)) is not None:
            self.note(run)

    def _replay(self, goal: str, run: Trace) -> None:
        steps = texts_of(run)
        if goal in self.missing():
            self.note(replay(self.protocol, steps))
        self._note_until({goal}, with_more_nodes(self.protocol, steps))

    def _guided(self, witness: ir.Property | None) -> Iterator[Trace]:
        """The search's own runs lack the history that it has ignored."""
        for run in self.guided_runs(witness):
            yield replay(self.protocol, texts_of(run))

    def _by_boxes(self, smaller: Protocol) -> Iterator[tuple[str, Trace]]:
        """Each search looks for a violation of "no witness is reached"."""
        left, limit = [each.name for each in self.witnesses()], effort.limit(SECONDS_PER_SCOPE)
        options = replace(only_for_a_run(self.options), rounds=False, diagrams=False)
        with suppress(IonianError):  # as above
            denying = _denying(smaller, left)
            while left:
                request = Request(denying, replace(options, properties=tuple(left)))
                entry = choose(prepare(request))[0]
                if entry.method is not Method.BOXES:
                    return
                with effort.only((limit,)):
                    ending = search(entry, ())
                if isinstance(ending, Unsuited):
                    return
                end_if_cut_short(ending.outcome)
                found = ending.outcome.violation
                if found is None or found.trace is None:
                    return
                yield found.property, found.trace
                left = [name for name in left if name != found.property and name in self.missing()]


def _is_enabled(protocol: Protocol, action: ir.Action, state: State) -> bool:
    with guarded(protocol, f"a parameter of `{action.name}`", state):
        steps = protocol.choices(action, state)
    return any(isinstance(outcome(protocol, state, step), State) for step in steps)


def _denying(protocol: Protocol, names: Iterable[str]) -> Protocol:
    """The spec with no properties but the negations of some witnesses."""
    negations = tuple(
        replace(
            each,
            kind="action_property" if each.on_step else "invariant",
            body=ir.Not(type=BOOL, operand=each.body),
        )
        for each in protocol.ir.properties
        if each.name in names
    )

    def holds(self: Protocol, prop: ir.Property, state: State, after: State | None = None) -> bool:
        return not Protocol.holds(self, prop, state, after)

    return with_ir(protocol, replace(protocol.ir, properties=negations), holds=holds)
