"""Runs the engines on a case.

AssertionError if one contradicts the oracle, or if a witness has to step in.
"""

import os
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from unittest import mock

import numpy as np
from random_cases import Case

from ionian import SpecError, check, refine, simulate
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import _Attempt, _Reach, induct
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.prove import proof
from ionian.model_check.prove.proof_obligations.obligations import INITIATION, Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.running import itf

_ALARMS = ("the audit finds", "cannot compile", "but not in CPython", "outside the scope", "report")


def _quiet(result) -> str:
    """The verdict of a result that no witness has corrected."""
    for warning in getattr(result, "warnings", ()):
        assert not any(alarm in warning for alarm in _ALARMS), warning
    second = getattr(result, "cross_check", None)
    assert second is None or second.refutation is None, (
        "only the cross-check has found the violation"
    )
    result.to_json()
    is_slow = any("using the interpreter" in warning for warning in getattr(result, "warnings", ()))
    return "left to the interpreter" if is_slow else result.verdict


def _compare(case: Case, result, shortest=True) -> str:
    """Compare a search for the safety properties with the oracle."""
    if case.undefined:
        assert result.verdict != "holds", "HOLDS, but an expression has no value"
    elif case.refuted:
        assert result.verdict == "violated", f"{result.verdict}, but `{case.claim}` is false"
        steps, fewest = len(result.trace.steps), case.depth_of(case.refuted)
        assert steps == fewest or not shortest, f"{steps} steps in place of {fewest}"
    else:
        assert result.property not in case.properties, f"`{result.property}` is true"
    return _quiet(result)


def _bound(case: Case):
    return None if case.graph.complete and case.family != "history" else case.graph.depth


def search(case: Case, **options) -> str:
    everything = not case.refuted and not case.undefined
    properties = None if everything else ("type_invariant", *case.properties)
    result = check(case.protocol, max_depth=_bound(case), properties=properties, **options)
    if everything and (case.not_live or (case.deadlock and not result.ignored)):
        assert result.verdict == "violated", (
            f"{result.verdict}, but there is a deadlock or a fair loop"
        )
    is_whole = len(case.protocol.ir.variables) == len(type(case.protocol).ir.variables)
    if is_whole and not (case.undefined or result.symmetry or result.ignored):
        levels = list(Counter(case.graph.depths).values())
        wanted = levels[: len(result.levels)] if result.trace else levels
        assert list(result.levels) == wanted, f"levels {result.levels} in place of {levels}"
    if result.trace and result.engine == "interpreter":
        for variable in case.protocol.ir.variables:
            value = result.trace.states[-1][variable.name]
            assert itf.decode(case.protocol, variable.type, itf.encode(value)) == value
    return _compare(case, result)


def reduced(case: Case, **options) -> str:
    properties = tuple(case.properties)
    result = check(case.protocol, properties=properties, symmetry=case.seed % 3 == 0, **options)
    return _compare(case, result, shortest=False)


def has_messages(case: Case) -> bool:
    if not case.refuted or not (case.graph.complete or "Clock" in case.sorts):
        return False
    return bool(message_sets(case.protocol, Options(eager=True, properties=tuple(case.properties))))


def refinement(case: Case) -> str:
    if not case.abstract.scope_names().keys() <= case.protocol.scope.sizes.keys():
        return "refused"  # only the replaced action had this sort
    for options in ({"engine": "interpreter"}, {"symmetry": case.seed % 2 == 0}):
        result = refine(case.protocol, case.abstract, max_depth=_bound(case), **options)
        _quiet(result)
        assert (result.verdict == "violated") == case.not_refined, (
            f"{result.verdict} with {options}"
        )
    return _quiet(result)


def walks(case: Case) -> str:
    """Walks may miss a violation. But both engines take the same ones."""
    engines = ("interpreter", "native")
    slow, fast = (
        simulate(case.protocol, engine=e, walks=4, steps=case.graph.depth, seed=case.seed)
        for e in engines
    )
    assert (fast.verdict, fast.steps, fast.trace) == (slow.verdict, slow.steps, slow.trace)
    assert case.undefined or fast.property in ("", case.claim)
    return _quiet(fast)


def bounded(case: Case) -> str:
    return _compare(case, bmc(case.protocol, case.graph.depth))


def induction(case: Case) -> str:
    # Whether a counterexample to induction is reachable does not matter here, and takes a whole
    # search.
    with mock.patch.object(_Attempt, "_reachable", return_value=_Reach("not known", "")):
        result = induct(case.protocol, k=1 + (case.seed % 5 == 0))
    assert result.verdict != "holds", "HOLDS"
    return _quiet(result)


class Open(Exception):
    """Ends a proof at its first open obligation."""


def unbounded(case: Case) -> str:
    """`prove`, in this process, until an obligation stays open.

    The one that CPython refutes comes first.
    """
    false = None
    if case.refuted:
        false = Obligation(
            INITIATION if case.refuted.before is None else case.refuted.action, case.claim
        )

    def discharge_here(task, obligations, jobs, note, postpone):
        prover = Prover(task.load(), task.without, task.limits)
        for obligation in sorted(obligations, key=lambda each: each != false):
            note(outcome := prover.discharge(obligation))
            if not outcome.discharged:
                raise Open
            assert obligation != false, f"Z3 proves {false}"
        raise AssertionError("Z3 proves all obligations")

    try:
        with mock.patch.object(proof, "discharge_all", discharge_here):
            result = proof.prove(
                lambda: type(case.protocol),
                without=tuple(case.protocol.without),
                limits=Limits(0.2),
            )
    except Open:
        return "not_proved"
    except SpecError as error:
        return "undefined" if "is undefined" in str(error) else "refused"
    assert result.verdict != "proved", "PROVED without an obligation"
    return result.verdict


def is_false(case: Case) -> bool:
    return bool(case.refuted or case.undefined)


def may_be_proved(case: Case) -> bool:
    """The other families count, which `prove` refuses."""
    return is_false(case) and case.family.startswith(("plain", "messages", "updates", "switches"))


@dataclass(frozen=True)
class Engine:
    """An engine runs on a `share` of the cases that it `fits`."""

    run: Callable[[Case], str]
    share: float
    fits: Callable[[Case], bool] = lambda case: True


ENGINES = {
    "interpreter": Engine(lambda case: search(case, engine="interpreter"), 1),
    "native": Engine(search, 1),
    "symmetry": Engine(lambda case: search(case, symmetry=True), 0.3, is_false),
    "eager": Engine(lambda case: reduced(case, eager=True), 0.6, has_messages),
    "cover": Engine(lambda case: reduced(case, cover=True), 1, has_messages),
    "refine": Engine(refinement, 1, lambda case: case.abstract is not None),
    "simulate": Engine(walks, 0.1),
    "bmc": Engine(bounded, 0.7, is_false),
    "induct": Engine(induction, 0.12, is_false),
    "prove": Engine(unbounded, 0.3, may_be_proved),
}


def run(name: str, case: Case, machine_code: bool) -> str:
    """The answer of an engine. Without `machine_code`, CPython runs the generated program."""
    program = "" if machine_code else "python"
    with mock.patch.dict(os.environ, IONIAN_PROGRAM=program), np.errstate(over="ignore"):
        try:
            return ENGINES[name].run(case)
        except SpecError as error:
            # A search without a bound may go deeper than the oracle.
            if "is undefined" not in str(error) or not (
                case.undefined
                or (case.family.endswith(("undefined", "switches")) and not case.graph.complete)
            ):
                raise
            return "undefined"
