"""`play(protocol, ...)`, for tests that tell a run step by step. A failure prints the run."""

import io
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from os import PathLike
from pathlib import Path
from typing import NoReturn

from ionian.language.errors import LeavesScope, nearest_or
from ionian.language.execution.states import within_scope
from ionian.language.parsing.questions import QuestionError
from ionian.language.values import show
from ionian.model_check.explain_proofs.step_patterns import StepError, StepPattern, parse_step
from ionian.model_check.explain_proofs.stored_runs import initial_steps, offered
from ionian.model_check.recovery.result import STUCK
from ionian.model_check.run_check import RunChecker
from ionian.model_check.shared.explaining.refusal import nearest_of, no_initial_state
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.evaluation import DEADLOCK, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.files import write_file
from ionian.report.counterexamples.counterexample import print_explanation, print_trace
from ionian.report.shared.output_kinds import RUN
from ionian.report.shared.printing import console, put
from ionian.shipped_proofs.questions import check_question, compared_in, value_at_end
from ionian.spec.language import IonianError, NotEnabled, Protocol, State, Step

_LISTED = 8


class _Claim:
    """A line that only `play` can check."""

    def __bool__(self) -> NoReturn:
        """Otherwise `assert expect(...)` would always pass."""
        found = "`expect`, `refuses` and `violates` check nothing by themselves"
        raise IonianError(f"{found}; make this call a line of a script: play(run, expect(...))")


@dataclass(frozen=True)
class _Expected(_Claim):
    condition: str


@dataclass(frozen=True)
class _Refused(_Claim):
    step: str
    rule: str


@dataclass(frozen=True)
class _Violated(_Claim):
    names: tuple[str, ...]


type Line = str | _Expected | _Refused | _Violated


def expect(condition: str) -> Line:
    """For `play`: this expression is true now. It may leave no name open."""
    return _Expected(condition)


def refuses(step: str, *, rule: str = "") -> Line:
    """For `play`: no step that fits this text is possible now. Without `rule`, one would be.

    A step that no state offers, such as one with a quorum that is not minimal, is an error.
    """
    return _Refused(step, rule)


def violates(name: str, *others: str) -> Line:
    """For `play`: the step before has made these properties false. They are no longer checked."""
    return _Violated((name, *others))


@exclusive
def play(
    start: Protocol | type[Protocol] | Trace, *script: Line, save: str | PathLike[str] | None = None
) -> Trace:
    """Take the steps of a script, check the properties after each, and return the run.

    `start` is a protocol at a scope, or a run to continue. Each line of the script is a step, such
    as `"timeout(n=n1)"`, or a call of `expect`, `refuses` or `violates`. A step needs only enough
    arguments to tell it from the other possible steps. If the spec has several initial states, the
    first line chooses one, as in `"init(leader=n1)"`.

    `save` names a file for the run in ITF format. It is also written if the test fails. An existing
    file must be empty, or an earlier run.

    Raises AssertionError with the run if a line fails, and IonianError for a misspelled one.
    """
    __tracebackhide__ = True
    if save is not None:
        RUN.check(Path(save), "`save=`", "name a new file, or delete this one")
    lines = list(script)
    player = _Player(start if isinstance(start, Trace) else _first_state(start, lines))
    if isinstance(start, Trace):  # what it violates is no fault of this script
        for step in range(len(start.states)):
            player.broken += player.checker.false_after(start.until(step), player.broken)
    try:
        for line in lines:
            player.follow(line)
        player.check_properties()
    finally:
        if save is not None:
            write_file(Path(save), itf.write(player.run))
    return player.run


def _first_state(spec: Protocol | type[Protocol], lines: list[Line]) -> Trace:
    """The run without steps. A line that chooses its state is removed from the script."""
    protocol = spec() if isinstance(spec, type) and issubclass(spec, Protocol) else spec
    if not isinstance(protocol, Protocol):
        raise IonianError("`play` begins with a protocol, such as Raft(Scope(...)), or with a run")
    if not protocol.initial_states():
        raise no_initial_state(protocol)
    pattern = StepPattern(protocol.ir.init, [])
    if lines and isinstance(lines[0], str):
        first = parse_step(protocol, lines[0])
        if first.action.name == "init":
            pattern = first
            del lines[0]
    choices = initial_steps(protocol)
    fitting = {state: step for step, state in choices.items() if pattern.fits(step)}
    if len(fitting) != 1:
        found = f"{len(fitting)} initial states fit; begin the script with one of these:"
        raise IonianError("\n  ".join([found, *_listed([*fitting.values()] or [*choices])]))
    return Trace(Origin.of(protocol), next(iter(fitting)))


class _Player:
    """Follows a script. The properties are checked late, so that `violates` can precede that."""

    def __init__(self, run: Trace) -> None:
        if run.origin.protocol is None:
            raise IonianError("`play` continues only the result of `play`, or a check's `trace`")
        self.protocol = run.origin.protocol
        self.checker = RunChecker(self.protocol)
        self.run = replace(run, loop=None)
        self.broken: list[str] = []

    def follow(self, line: object) -> None:
        __tracebackhide__ = True
        match line:
            case str():
                self.check_properties()
                self._take(line)
            case _Expected(condition):
                self._expect(condition)
            case _Refused(step, rule):
                self._refuse(step, rule)
            case _Violated(names):
                for name in names:
                    self._violate(name)
            case _:
                fix = "write a step as a string, and put * before a list of steps"
                raise IonianError(f"{line!r} is no line of a script; {fix}")

    def check_properties(self) -> None:
        __tracebackhide__ = True
        if names := self.checker.false_after(self.run, self.broken):
            self.run = replace(self.run, violates=names[0])
            fix = f"If that is intended, the next line is: violates({str(names)[1:-1]})"
            self._fail(f"the run violates {', '.join(names)}", fix.replace("'", '"'), why=names[0])

    def _take(self, text: str) -> None:
        __tracebackhide__ = True
        tried = self._try(self.protocol, text)
        possible = _possible(tried)
        if len(possible) > 1:
            found = f"{len(possible)} steps fit `{text}`"
            self._fail(found, "Add arguments to choose one:", *_listed([*possible]))
        if not possible:
            self._fail(f"`{text}` is not possible", *self._why_not(text, tried))
        ((step, after),) = possible.items()
        self.run = replace(self.run, steps=(*self.run.steps, (step, within_scope(after))))

    def _refuse(self, text: str, rule: str) -> None:
        __tracebackhide__ = True
        protocol = self.protocol
        tried = self._try(protocol, text)
        if possible := _possible(tried):
            self._fail(f"`{text}` is not refused", "These steps fit:", *_listed([*possible]))
        if not tried and (unchecked := parse_step(protocol, text).unchecked):
            fix = "leave it out, or name a field such as `last`"
            raise StepError(f"`{text}`: no step has `{unchecked[0]}`, which may be a typo; {fix}")
        if any(isinstance(reason, LeavesScope) for reason in tried.values()):
            self._fail(f"only the scope refuses `{text}`; raise it", *self._why_not(text, tried))
        if rule:
            without = (*protocol.without, rule)
            lax = type(protocol)(protocol.scope, without=without, quorums=protocol.quorum_systems)
            tried = self._try(lax, text)
            if not any(isinstance(each, State | LeavesScope) for each in tried.values()):
                found = f'`{text}` is also refused without the rule "{rule}"'
                self._fail(found, *self._why_not(text, tried, lax))

    def _try(self, protocol: Protocol, text: str) -> dict[Step, State | NotEnabled]:
        state, pattern = self.run.states[-1], parse_step(protocol, text)
        if pattern.action.name == "init":
            raise StepError(f"`{text}`: only the first line of a run can be `init`")
        return {step: outcome(protocol, state, step) for step in offered(protocol, state, pattern)}

    def _why_not(
        self, text: str, tried: dict[Step, State | NotEnabled], protocol: Protocol | None = None
    ) -> Iterator[str]:
        protocol, state = protocol or self.protocol, self.run.states[-1]
        if failures := {step: why for step, why in tried.items() if isinstance(why, NotEnabled)}:
            guard = nearest_of(protocol, state, failures)
            rule = f' (rule "{guard.rule}")' if guard.rule else ""
            yield f"{guard.step} needs, at {guard.place}{rule}:"
            yield guard.conjunct
            yield from (f"given: {condition}" for condition in guard.given)
            yield from (f"{name} = {value}" for name, value in guard.values)
            return
        action = parse_step(protocol, text).action.name
        others = _listed([*_possible(self._try(protocol, action))])
        yield f"This state offers no such arguments. The possible steps of {action}:"
        yield from others or ["none"]

    def _expect(self, condition: str) -> None:
        __tracebackhide__ = True
        try:
            check_question(type(self.protocol), condition, may_be_open=False)
            value = value_at_end(self.run, condition)
        except QuestionError as error:
            raise IonianError(f"expect({condition!r}): {error.problem}") from None
        if value is True:
            return
        facts = [f"It is {show(value)}."]
        for part in compared_in(condition):
            with suppress(QuestionError):  # it needs the other side for its type
                shown = show(value_at_end(self.run, part))
                if shown.lower() != part.rpartition(".")[2].lower():  # not `Role.LEADER = leader`
                    facts.append(f"{part} = {shown}")
        self._fail(f"`{condition}` is not true", *facts)

    def _violate(self, name: str) -> None:
        __tracebackhide__ = True
        spec = self.protocol.ir
        known = [each.name for each in spec.safety_properties]
        known += [*(mapping.name for mapping in spec.refinements), DEADLOCK, STUCK]
        if name not in known:
            hint = nearest_or(name, known, f"it has {', '.join(known)}")
            raise IonianError(f"{spec.name} has no safety property `{name}`; {hint}")
        found = self.checker.violation(self.run, name)
        if found is None or not found.is_at(len(self.run.steps)):
            self._fail(f"the last step does not violate {name}")
        self.broken.append(name)
        self.run = replace(self.run, violates=self.run.violates or name)

    def _fail(self, headline: str, *details: str, why: str = "") -> NoReturn:
        """The first line is complete by itself, because pytest's summary shows no other."""
        __tracebackhide__ = True
        text = io.StringIO()
        out = console(text, width=76)  # pytest indents each line
        print_trace(out, self.run)
        out.print()
        if why and (explanation := violation(self.protocol, why, self.run)):
            print_explanation(out, explanation)
        for position, line in enumerate(details):
            put(out, line, 2 if position else 0)
        when = f"after {counted(len(self.run.steps), 'step')}"
        raise AssertionError(f"{when}, {headline}\n\n{text.getvalue()}".rstrip())


def _possible(tried: dict[Step, State | NotEnabled]) -> dict[Step, State]:
    return {step: after for step, after in tried.items() if isinstance(after, State)}


def _listed(steps: list[Step]) -> list[str]:
    more = [f"and {len(steps) - _LISTED} more"] if len(steps) > _LISTED else []
    return [*map(str, steps[:_LISTED]), *more]
