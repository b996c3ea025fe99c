"""Makes the real runs of a proof, and says whether the code or the proof is at fault.

This is the entry of the package. An unsafe event, or an error from within the core, is the code's
fault. A node that is no pre-state, or any other error, is the proof's. Either prevents PROVED.
"""

import traceback
from contextlib import suppress
from importlib import import_module
from random import Random

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.describe import describe_event, place_of
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.proving.obligations import ProofTarget
from ionian.model_check.prove_code.proving.replays import without_logging
from ionian.model_check.prove_code.proving.results import AtFault, Doubt, Lines, RealRuns
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Signal
from ionian.proofs.code.real_runs.record import EndOfRun, Record

_SHOWN_EVENTS = 3
_DRAWS_FOR_A_RUN = 5
"""Config may refuse a drawn cluster, which then counts as no run."""
_FIX_THE_CODE = "fix the code; also report this as a bug of proofs/code, which has missed it"
_FIX_THE_PROOF = "report this as a bug of proofs/code; the proof says nothing about such a node"


def compare(target: ProofTarget, seed: int, basis: object = None) -> RealRuns:
    """Compare a proof with real runs. `basis` is that of its variant, if it has one."""
    runs = import_module(f"{__package__}.{target.name}").Runs(target, basis)
    results = RealRuns()
    with runs.view.in_use(), running(Replay({})), without_logging():
        for number in range(_DRAWS_FOR_A_RUN * runs.count):
            if results.runs == runs.count or AtFault.CODE in results.failures:
                break
            record = Record(runs.max_events, compares=not results.failures)
            try:
                with suppress(EndOfRun):
                    runs.make(number, Random(f"real run {number} of {seed}"), record)
            except (Exception, Signal) as error:
                results.failures.setdefault(*_about_an_error(error, record, target.package))
            if record.mismatch:
                results.failures.setdefault(AtFault.PROOF, _about_a_mismatch(record))
            results.runs += bool(record.events)
            results.states += record.states
    return results


def _about_a_mismatch(record: Record) -> Doubt:
    reason = f"the proof is at fault: a real node is none of its pre-states. {record.mismatch}"
    example = _last_events(record, record.mismatch_after)
    return Doubt(reason, _FIX_THE_PROOF, is_open_claim=True, example=example)


def _about_an_error(error: BaseException, record: Record, package: str) -> tuple[AtFault, Doubt]:
    modules = [frame.f_globals["__name__"] for frame, _ in traceback.walk_tb(error.__traceback__)]
    raised = f"{type(error).__name__}: {error}"
    place = place_of(error)
    at_fault = AtFault.CODE
    advice = _FIX_THE_CODE
    if isinstance(error, WrongEvent):
        problem = f"a real run is unsafe: {error} ({error.rule.rstrip('.')})"
        place = ""
    elif any(module.startswith(package) for module in modules):
        problem = f"in a real run, it raises {raised}"
    else:
        at_fault = AtFault.PROOF
        advice = "let this line fit the code again"
        problem = f"its real runs end with {raised}"
    reason = f"the {at_fault} is at fault: {problem}"
    example = _last_events(record, len(record.events))
    return at_fault, Doubt(reason, advice, place, is_open_claim=True, example=example)


def _last_events(record: Record, count: int) -> Lines:
    config = ", ".join(f"{name}={value!r}" for name, value in record.cluster.items())
    last = [*enumerate(record.events[:count], 1)][-_SHOWN_EVENTS:]
    events = [("event", f"{number}: {describe_event(event, short=True)}") for number, event in last]
    return ("config", config), *events
