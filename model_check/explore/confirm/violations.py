"""CPython replays what a search has found, and explains it. Nothing else is called a violation."""

from dataclasses import dataclass, replace
from functools import partial

from ionian.model_check.explore.common.contract import Options, Outcome, time_is_up
from ionian.model_check.explore.common.stages import Entry, Request
from ionian.model_check.explore.confirm.refinement import refused_images
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction
from ionian.model_check.shared.explaining.explain import Explanation, name_only
from ionian.model_check.shared.loading.conditions import unconfirmed_finding
from ionian.model_check.shared.running.history import with_history
from ionian.model_check.shared.running.trace import Origin, Trace, replay_path
from ionian.model_check.shared.verdicts import verdict
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.platforms.time_limit import in_time
from ionian.spec.language import Protocol, State


@dataclass(frozen=True)
class Confirmation:
    """A confirmed counterexample. Without one, the other fields may say what prevented it."""

    trace: Trace | None = None
    explanation: Explanation | None = None
    images: tuple[State, ...] = ()
    """For a refinement: the abstract states before and after the last step."""
    stopped: str = ""
    warnings: tuple[str, ...] = ()
    needs_history: str = ""
    """A property that fails in a run in which unread history needs a key beyond the scope."""


def replayed(request: Request, entry: Entry, outcome: Outcome) -> Confirmation:
    """Take the steps of a search's violation in the spec itself, with all messages and history."""
    options = entry.options
    if outcome.violation is not None:
        name = outcome.violation.property
    elif outcome.lasso is not None:
        name = outcome.lasso.violates
    else:
        return confirmed(request, None)

    def replay() -> Confirmation:
        run = replace(_run_of(entry, outcome), violates=name)
        return Confirmation(with_history(request.protocol, run, request.start))

    found = in_time(options.max_time, replay)
    if found is None:
        return _unconfirmed(request.protocol, options, name)
    if found.trace is not None:
        return confirmed(request, found.trace)
    if not options.ignored:
        raise EngineError(
            f"internal error: CPython does not confirm `{name}`; please report it with the command"
        )
    return replace(confirmed(request, None), needs_history=name)


def _run_of(entry: Entry, outcome: Outcome) -> Trace:
    if outcome.violation is None:
        assert outcome.lasso is not None
        return outcome.lasso
    if outcome.violation.trace is not None:
        return outcome.violation.trace
    forget = MessageReduction(entry.protocol(), entry.options).forget
    return replay_path(entry.protocol(), outcome.violation.path, entry.options.start, forget)


def confirmed(request: Request, trace: Trace | None) -> Confirmation:
    """Evaluate the violated property at the end of a run. Raises EngineError if it is true."""
    protocol, options = request.protocol, request.options
    if options.refinement is not None:
        found = in_time(options.max_time, partial(_of_mapping, protocol, options.refinement, trace))
        return found or Confirmation(stopped=time_is_up(options.max_time))
    if trace is None:
        return Confirmation()
    explain = partial(verdict.confirm, protocol, trace.violates, trace)
    if options.max_time is None:
        return Confirmation(*explain())
    brief = in_time(options.max_time, partial(explain, name_only))
    if brief is None:
        return _unconfirmed(protocol, options, trace.violates)
    if explained := in_time(options.max_time, explain):
        return Confirmation(*explained)
    warning = "the time limit was reached before the false part of the property was found"
    return Confirmation(*brief, warnings=(warning,))


def _unconfirmed(protocol: Protocol, options: Options, name: str) -> Confirmation:
    finding = unconfirmed_finding(protocol, name)
    warning = f"{finding}, but CPython had no time to confirm it; raise --max-time"
    return Confirmation(stopped=time_is_up(options.max_time), warnings=(warning,))


def _of_mapping(protocol: Protocol, name: str, trace: Trace | None) -> Confirmation:
    """A search checks only the steps against a mapping, so this also checks the initial states."""
    mapping = RefinementMapping(protocol, name)
    for state in protocol.initial_states(any_history=True):
        if not mapping.allows_initially(state):
            trace = Trace(Origin.of(protocol), state)
            break
    if trace is None:
        return Confirmation()
    images = refused_images(protocol, name, trace)
    if not images:
        raise EngineError(
            f"internal error: the engine rejects step {len(trace.steps)}, "
            "CPython finds it allowed; please report it"
        )
    return Confirmation(replace(trace, violates=name), images=images)
