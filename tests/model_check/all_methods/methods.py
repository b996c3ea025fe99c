"""The table of methods. Each must agree with the unreduced search, or raise AssertionError.

A method returns whether it has *really* answered, instead of leaving that to another one.
"""

import itertools
import math
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from unittest.mock import patch

from ionian import SpecError, check, refine
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.explore.common.contract import Progress, Save
from ionian.model_check.explore.common.stages import Cause
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.search.boxes import journal
from ionian.model_check.explore.search.boxes import search as box_search
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Limits
from tests.model_check.all_methods.random_claims import Form
from tests.model_check.all_methods.specs import MAX_INTERPRETED, Case, TooLarge
from tests.model_check.explore.search.rounds.small_jobs import workers_at_once

HARMLESS = (Cause.METHOD, Cause.NOT_COMPILABLE, Cause.STUTTER)
"""After any other fallback the verdict may be right, but only because a cross-check stepped in."""
MAX_SOLVER_STEPS, SOLVER_SECONDS = 6, 10
SEARCH_SECONDS, LOOKS_BEFORE_CTRL_C = 15, 2
_BOXES = {"boxes": True, "rounds": False}
_ROUNDS = {"boxes": True, "rounds": True, "symmetry": True}


def demand_no_fault(result: Result) -> None:
    faults = [each for each in result.fallbacks if each.cause not in HARMLESS]
    assert not faults, f"a fallback after a fault: {faults[0]}"
    assert not result.stopped, f"stopped: {result.stopped}"


def answered_by(result: Result) -> str:
    """The strongest method of the search that has given the verdict."""
    strongest_first = ("rounds", "boxes", "cover", "eager", "diagrams")
    return next((name for name in strongest_first if getattr(result, name)), result.engine)


def _compare_verdicts(case: Case, result: Result) -> None:
    demand_no_fault(result)
    assert result.verdict == case.expected.verdict, f"{result.verdict}, not {case.expected.verdict}"
    if case.is_false and not result.eager:
        steps = len(result.trace.steps)
        assert steps == case.steps, f"a counterexample of {steps} steps, not {case.steps}"
    if result.eager and not case.is_false:
        assert result.certified or result.not_certified, "no certificate, and no reason"


def _compare_searches(case: Case, result: Result) -> None:
    _compare_verdicts(case, result)
    if case.is_false:
        assert result.property == case.expected.property, f"`{result.property}` is violated"
        return
    for name, depth in case.expected.witnesses.items():
        is_reached = result.witnesses[name] is not None
        may_be_missed = result.rounds and not is_reached
        assert is_reached == (depth is not None) or may_be_missed, f"the witness `{name}` differs"
    if not result.eager:
        states, expected = result.distinct_states, case.expected.distinct_states
        fewest = expected / _renamings(case) if result.symmetry else expected
        assert fewest <= states <= expected, f"{states} states, of {expected} without reductions"


def _renamings(case: Case) -> int:
    sizes = case.protocol.scope.sizes
    return math.factorial(sizes["node"]) * math.factorial(sizes.get("value", 1))


def _end_if_large(progress: Progress) -> None:
    """Even a small spec may need very many boxes, or be left to the interpreter."""
    if progress.seconds > SEARCH_SECONDS:
        raise TooLarge


def search(by: str, case: Case, **options) -> bool:
    result = check(case.protocol, deadlock=False, progress=_end_if_large, **options)
    _compare_searches(case, result)
    is_checked = case.is_false or result.certified or not result.eager
    return answered_by(result) == by and is_checked


def shared_rounds(workers: int, case: Case) -> bool:
    with workers_at_once() as jobs:
        is_answered = search("rounds", case, workers=workers, **_ROUNDS)
    return is_answered and bool(jobs)


def both_engines_with_symmetry(case: Case) -> bool:
    """No unreduced search knows how many classes of states there are."""
    slow, fast = (
        check(case.protocol, deadlock=False, symmetry=True, engine=engine)
        for engine in ("interpreter", "native")
    )
    _compare_searches(case, slow)
    _compare_searches(case, fast)
    assert slow.levels == fast.levels, f"the levels are {slow.levels}, and natively {fast.levels}"
    return answered_by(fast) == "native"


def resumed(case: Case) -> bool:
    half = case.expected.depth // 2
    with tempfile.TemporaryDirectory() as folder:
        first = check(case.protocol, deadlock=False, save=Save(Path(folder)), max_depth=half)
        demand_no_fault(first)
        is_native = search("native", case, save=Save(Path(folder), resume=True))
    return is_native and first.distinct_states < case.expected.distinct_states


def resumed_boxes(case: Case) -> bool:
    """Boxes have no depth at which to stop, so Ctrl-C ends the first part."""
    looks, options = itertools.count(), {"symmetry": True, **_BOXES}

    def interrupt(*_):
        if next(looks) == LOOKS_BEFORE_CTRL_C:
            raise KeyboardInterrupt

    with tempfile.TemporaryDirectory() as folder, patch.object(journal, "SECONDS", 0):
        with patch.object(box_search, "end_after", interrupt):
            first = check(case.protocol, save=Save(Path(folder)), **options)
        if not first.stopped:
            _compare_searches(case, first)
            return False
        save = Save(Path(folder), resume=True)
        result = check(case.protocol, save=save, progress=_end_if_large, **options)
    _compare_searches(case, result)
    return answered_by(result) == "boxes"


def refinement(by: str, abstract: str, case: Case, **options) -> bool:
    # Rounds check all invariants, even for a mapping, and would give up at the false one.
    spec = case.module.OnlyMapped if case.is_false and by == "rounds" else case.module.Mapped
    mapped = spec(case.protocol.scope, without=tuple(case.protocol.without))
    result = refine(mapped, getattr(case.module, abstract), progress=_end_if_large, **options)
    _compare_verdicts(case, result)
    return answered_by(result) == by


def _demand_no_refutation(result) -> None:
    is_refuted = result.cross_check is not None and result.cross_check.refutation is not None
    assert not is_refuted, "only the cross-check has found the violation"


def bounded(case: Case) -> bool:
    depth = min(case.steps, MAX_SOLVER_STEPS) if case.is_false else MAX_SOLVER_STEPS // 2
    result = bmc(case.protocol, depth, properties=case.names, timeout=SOLVER_SECONDS)
    _demand_no_refutation(result)
    if result.stopped:
        return False
    expected = case.steps if case.is_false and case.steps <= depth else None
    steps = len(result.trace.steps) if result.trace else None
    assert steps == expected, f"a counterexample of {steps} steps, not {expected}"
    return True


def induction(case: Case) -> bool:
    """A counterexample to induction is no answer, but it is right for any claim."""
    result = induct(case.protocol, timeout=SOLVER_SECONDS)
    _demand_no_refutation(result)
    assert result.verdict in ("inconclusive", case.expected.verdict), result.verdict
    is_inductive = not (result.stopped or result.trace or result.counterexample)
    assert not (is_inductive and case.is_false and not result.bounded), "a false claim is inductive"
    return result.verdict != "inconclusive"


class Open(Exception):
    """Ends a proof at its first open obligation."""


def proof(case: Case) -> bool:
    """A claim that holds in one scope may fail in another, so only the false ones can tell."""

    def end_if_open(outcome, _):
        if not outcome.discharged:
            raise Open(outcome.result)

    try:
        prove(
            lambda: type(case.protocol),
            without=tuple(case.protocol.without),
            limits=Limits(0.5),
            jobs=IN_THIS_PROCESS,
            progress=end_if_open,
        )
    except Open as reason:
        return reason.args == ("sat",)
    except SpecError as error:
        if "`prove` cannot" not in str(error):
            raise
        return False
    raise AssertionError("Z3 discharges every obligation of a false claim")


def _always(case: Case) -> bool:
    return True


def _is_small(case: Case) -> bool:
    return case.expected.distinct_states <= MAX_INTERPRETED


def _is_compiled(case: Case) -> bool:
    """Only the native engine saves a search, and it refuses values of more than 63 bits."""
    return case.expected.engine == "native"


def _has_messages(case: Case) -> bool:
    return not any(variable.channels for variable in case.protocol.ir.variables)


def _may_save_boxes(case: Case) -> bool:
    return _has_messages(case) and _is_compiled(case)


def _has_rank(case: Case) -> bool:
    return any(variable.name == "term" for variable in case.protocol.ir.variables)


def _is_about_states(case: Case) -> bool:
    return not (case.is_false and case.claims[0].form is Form.STEP)


def _may_refine_with_boxes(case: Case) -> bool:
    return _has_messages(case) and _is_about_states(case)


def _may_refine_by_rounds(case: Case) -> bool:
    return _has_rank(case) and _is_about_states(case)


@dataclass(frozen=True)
class Method:
    name: str
    run: Callable[[Case], bool]
    fits: Callable[[Case], bool] = _always
    true: int = 1
    false: int = 3
    """How many true and false cases of a spec it takes, among those that it fits."""

    def chosen(self, cases: list[Case]) -> list[Case]:
        """The deepest violations come first."""
        true = [case for case in cases if self.fits(case) and not case.is_false]
        false = [case for case in cases if self.fits(case) and case.is_false]
        return true[: self.true] + sorted(false, key=lambda case: -case.steps)[: self.false]


_covering, _boxes = partial(search, "cover", cover=True), partial(search, "boxes", **_BOXES)
_diagrams = partial(search, "diagrams", diagrams=True)
_refine_with_boxes = partial(refinement, "boxes", "Quiet", symmetry=True, **_BOXES)
_refine_by_rounds = partial(refinement, "rounds", "Quiet", **_ROUNDS)
METHODS = (
    Method("interpreter", partial(search, "interpreter", engine="interpreter"), _is_small, false=1),
    Method("symmetry", partial(search, "native", symmetry=True)),
    Method("both engines with symmetry", both_engines_with_symmetry, _is_small, false=1),
    Method("two workers", partial(search, "native", workers=2), false=1),
    Method("resumed", resumed, _is_compiled, false=1),
    Method("eager", partial(search, "eager", eager=True), _has_messages),
    Method("covering", _covering, _has_messages),
    Method("covering with symmetry", partial(_covering, symmetry=True), _has_messages),
    Method("covering with two workers", partial(_covering, workers=2), _has_messages, false=1),
    Method("boxes", _boxes, _has_messages),
    Method("boxes with symmetry", partial(_boxes, symmetry=True), _has_messages, true=3),
    Method("boxes with two workers", partial(_boxes, workers=2), _has_messages, false=1),
    Method("resumed boxes", resumed_boxes, _may_save_boxes, false=1),
    Method("rounds", partial(search, "rounds", workers=1, **_ROUNDS), _has_rank, true=4, false=5),
    Method("rounds with two workers", partial(shared_rounds, 2), _has_rank, false=1),
    Method("rounds with five workers", partial(shared_rounds, 5), _has_rank, false=1),
    Method("diagrams", _diagrams),
    Method("diagrams with two workers", partial(_diagrams, workers=2), false=1),
    Method("refine", partial(refinement, "native", "Same"), _is_about_states, false=1),
    Method("refine with boxes", _refine_with_boxes, _may_refine_with_boxes, false=1),
    Method("refine by rounds", _refine_by_rounds, _may_refine_by_rounds, true=2, false=2),
    Method("bmc", bounded, false=1),
    Method("induct", induction, false=1),
    Method("prove", proof, true=0, false=2),
)
