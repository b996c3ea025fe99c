"""Applies `prove impl paxos` to the handlers of a student, and prints the report."""

import ast
import pkgutil
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

from rich.console import Console

from ionian.checks.code_proofs import prove_code
from ionian.conformance.labs import paxos_machines, paxos_roles, paxos_view, paxos_votes
from ionian.conformance.labs.grading import Grade
from ionian.conformance.labs.paxos_roles import added_fields_of, has_added_fields
from ionian.conformance.labs.paxos_votes import FORMS, votes_translated
from ionian.conformance.labs.solution import Solution, place_of_function
from ionian.conformance.labs.stages import PAGES
from ionian.impl import paxos
from ionian.language.errors import short_path, shown_place
from ionian.model_check.prove_code.coverage.exclusions import Excluded
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, SIZES, Settings
from ionian.model_check.prove_code.proving.results import CodeProof, Counterexample, Doubt
from ionian.model_check.prove_code.proving.scope import Limit
from ionian.model_check.shared.words.wording import counted
from ionian.page_paths import with_paths
from ionian.platforms.progress import live
from ionian.proofs.code.paxos import abstract, scope
from ionian.report.implementations.code_proof import bars, count_of
from ionian.report.shared.printing import console, print_next, print_verdict, put

_MAX_DOUBTS = 3
_SIMPLER = "write this in another way; the page below says what the proof cannot handle"
_SHOWN = ("state", "call", "after", "raises")
_IN_THE_SKELETON = {
    "max_bal": "promised",
    "max_vote": "accepted",
    "_promises": "promises",
    "_proposed": "proposed",
    "_votes": "votes",
}
PICKS_A_VALUE = (
    "votes = [p.highest_vote for p in self.promises.values() if p.highest_vote]",
    "value = max(votes).value if votes else client_value",
)


class _Obstacle(Exception):
    """An obligation stays open, so the student need not wait for the others."""

    def __init__(self, proof: CodeProof) -> None:
        self.proof = proof


def grade_proof(out: Console, solution: Solution, seed: int) -> Grade:
    """Within `loaded`, after the runs: prove any size of cluster, or else each small one."""
    if not solution.file.endswith(".py"):
        doubt = Doubt("the proof reads only files that end in .py", "rename it", solution.name)
        return _inconclusive(out, solution, [doubt])
    for name in sorted(solution.late_fields):
        place = solution.uses_of([name], ast.Store).get(name, solution.name)
        fix = "the proof needs it to be created in an `__init__(self)`"
        return _inconclusive(out, solution, [Doubt(f"self.{name} is a new field", fix, place)])
    translated = votes_translated(solution)
    if translated is None:
        place = place_of_function(solution.module.Learner.on_accepted)
        fix = f"the proof needs `votes` to be {FORMS}"
        return _inconclusive(out, solution, [Doubt("the learner has another form", fix, place)])
    with translated, _apart_from_the_core():
        return _prove_and_report(out, solution, seed)


@contextmanager
def _apart_from_the_core() -> Iterator[None]:
    """The lab has its own machines, so the core's view is wrong, and its helpers may be unused."""
    modules = pkgutil.iter_modules(paxos.__path__)
    unused = Limit(
        "the parts of Ionian's own Paxos that the lab does not use",
        "The proof of the core covers them.",
        code=Excluded(functions=" ".join(f"{module.name}:*" for module in modules)),
    )
    import_module("ionian.proofs.code.paxos.obligations")  # or it would keep the lab's scope
    wider = replace(scope.SCOPE, exclusions=(*scope.SCOPE.exclusions, unused))
    with (
        patch.object(abstract, "VIEW", Path(paxos_view.__file__)),
        patch.object(scope, "SCOPE", wider),
    ):
        yield


def _prove_and_report(out: Console, solution: Solution, seed: int) -> Grade:
    proof = _prove(ANY_SIZE, seed)
    proofs, sizes = [proof], "any number of nodes"
    obstacles = [doubt for outcome in proof.outcomes for doubt in outcome.doubts]
    if obstacles and not proof.refuted and all(map(_is_only_for_any_size, obstacles)):
        sizes = f"{SIZES[0]} to {SIZES[-1]} nodes"
        put(out, "The proof for any size cannot take this code:", 0)
        put(out, _described(obstacles[0]), 2)
        put(out, "If that code picks the value, this form can be proved for any size:", 0)
        for line in PICKS_A_VALUE:
            out.print(f"  {line}", markup=False, soft_wrap=True)
        put(out, f"Trying {sizes} instead, which can take minutes.", 0)
        proofs = _prove_each_size(out, seed)
        proof = proofs[-1]
    if proof:
        print_verdict(out, proof.verdict, f"{solution.name} follows Paxos, for {sizes}")
        _print_scope(out, proofs)
        return Grade(proof.verdict)
    doubts = _of_added_fields(solution, proof)
    if proof.refuted and proof.refuted.counterexample and not doubts:
        return _refuted(out, f"{solution.name}: {proof.refuted.name}", proof.refuted.counterexample)
    if _is_in(paxos_votes, proof.doubts):
        reason = "if `votes` holds sets, the proof can use only the entry for `m`"
        place = place_of_function(solution.module.Learner.on_accepted)
        doubts = [Doubt(reason, "count only the votes in `m.ballot`", place)]
    doubts = doubts or [replace(each, advice=_advice_for(each, proof)) for each in proof.doubts]
    return _inconclusive(out, solution, doubts or [Doubt(proof.objection, _SIMPLER)])


def _is_only_for_any_size(doubt: Doubt) -> bool:
    return doubt.needs_a_size or doubt.holds_for_few


def _is_in(module: ModuleType, doubts: Iterable[Doubt]) -> bool:
    """The adapters store a student's fields, so a doubt about one has an adapter's line."""
    file = shown_place(str(module.__file__), 0).removesuffix("0")
    return any(doubt.place.startswith(file) for doubt in doubts)


def _of_added_fields(solution: Solution, proof: CodeProof) -> list[Doubt]:
    """The added fields that a role with a failed claim reads.

    No invariant relates them to the other fields, so the claim may fail in an impossible state.
    """
    failed = [
        each
        for each in proof.outcomes
        if each.counterexample
        or each.failed_claim
        or _is_in(paxos_roles, each.doubts)
        or _is_in(paxos_machines, each.doubts)
    ]
    roles = [each.name.partition(",")[0].title() for each in failed]
    added = [name for role in roles for name in added_fields_of(role)]
    reason = "the proof does not know the meaning of the fields that you have added"
    return [
        Doubt(reason, f"compute self.{name} from the skeleton's fields where you need it", place)
        for name, place in solution.uses_of(added, ast.Load).items()
    ]


def _prove_each_size(out: Console, seed: int) -> list[CodeProof]:
    """Up to the first size that is not proved."""
    proofs: list[CodeProof] = []
    try:
        for nodes in SIZES:
            proof = _prove(nodes, seed)
            if not proof:
                return [*proofs, proof]
            proofs.append(proof)
            put(out, f"proved for {counted(nodes, 'node')}", 2)
    except KeyboardInterrupt:
        proved = ", ".join(map(str, SIZES[: len(proofs)])) or "none"
        put(out, f"Cluster sizes that are proved: {proved}. All others are undecided.", 0)
        raise
    return proofs


def _prove(nodes: int, seed: int) -> CodeProof:
    errors = console(stderr=True)
    with live(errors, bars if errors.is_terminal else count_of, "reading the code") as progress:

        def look(proof: CodeProof) -> None:
            progress(proof)
            # For a changing field, the engine starts again by itself.
            if proof.doubts and not any(doubt.changing_field for doubt in proof.doubts):
                raise _Obstacle(proof)

        try:
            # Only this process has the student's handlers, so there are no workers.
            settings = Settings(seed=seed, jobs=0, proves_sizes_later=True)
            proof = prove_code("paxos", nodes, settings, look)
        except _Obstacle as obstacle:
            return obstacle.proof
    if proof.stopped:
        raise KeyboardInterrupt
    return proof


def _described(doubt: Doubt) -> str:
    return ": ".join(filter(None, [doubt.place, doubt.reason]))


def _print_scope(out: Console, proofs: list[CodeProof]) -> None:
    last = proofs[-1]
    paths = sum(outcome.paths for proof in proofs for outcome in proof.outcomes)
    runs = sum(proof.real_runs.runs for proof in proofs if proof.real_runs)
    put(out, f"checked: {last.subject.covers}", 0)
    put(out, f"{counted(paths, 'path')}, compared with {counted(runs, 'real run')}", 2)
    put(out, "assumed:" if last.is_for_any_size else "assumed, here for the largest size:", 0)
    for caveat in last.caveats:
        if caveat.kind == "assumed":
            put(out, str(caveat), 2)
    put(out, f"not covered: {'; '.join(last.leaves_out)}", 0)
    print_next(out, f"next: ionian prove {last.subject.spec}")


def _refuted(out: Console, where: str, example: Counterexample) -> Grade:
    for label, text in example.lines:
        if label in _SHOWN:
            put(out, f"{label}: {_in_the_skeletons_terms(text)}", 0)
    claim = _in_the_skeletons_terms(example.claim.sentence)
    put(out, f"This claim fails: {claim}", 0, style="bold")
    if example.claim.rule:
        put(out, f"Rule: {example.claim.rule}", 0)
    put(out, "The first state may be unreachable, if your fields have other meanings.", 0)
    out.print(f"Read: {with_paths(PAGES['paxos'])}", soft_wrap=True)
    print_verdict(out, "refuted", where)
    return Grade("refuted", f"this claim fails: {claim}")


def _in_the_skeletons_terms(text: str) -> str:
    return re.sub(r"\w+", lambda word: _IN_THE_SKELETON.get(word[0], word[0]), text)


def _inconclusive(out: Console, solution: Solution, doubts: list[Doubt]) -> Grade:
    for doubt in doubts[:_MAX_DOUBTS]:
        put(out, _described(doubt), 0, style="bold")
        put(out, f"to do: {doubt.advice}", 2)
    if has_added_fields() and not doubts[0].place:
        put(out, "The proof does not know the meaning of the fields that you have added.", 0)
    out.print(f"Read: {with_paths(PAGES['paxos'])}", soft_wrap=True)
    print_verdict(out, "inconclusive", f"{solution.name} passes the runs, but is not proved")
    return Grade("inconclusive", _described(doubts[0]))


def _advice_for(doubt: Doubt, proof: CodeProof) -> str:
    """The engine's own advice is for a maintainer, who may edit the proof."""
    if doubt.place.startswith(short_path(paxos.__path__[0])):
        return "this line is Ionian's; check what your code passes to it, or report a bug"
    if "a dict of any size" in doubt.reason:  # only `votes` is one
        return "use only the entry of `votes` for `m.ballot`"
    if doubt in proof.gaps:
        return "remove the needless condition or code"
    return _SIMPLER
