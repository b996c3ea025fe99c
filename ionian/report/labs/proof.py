"""Applies `prove impl paxos` to the handlers of a student, and prints the report."""

from __future__ import annotations

from rich.console import Console

from ionian.conformance.code_proofs import prove_code
from ionian.conformance.labs.paxos_roles import has_added_fields
from ionian.conformance.labs.paxos_votes import FORMS, votes_translated
from ionian.conformance.labs.solution import Solution
from ionian.model_check.shared.process.progress import live
from ionian.model_check.shared.words.wording import counted
from ionian.model_check.symbolic.proving.obligations import ANY_SIZE, SIZES, Settings
from ionian.model_check.symbolic.proving.results import CodeProof, Doubt
from ionian.page_paths import with_paths
from ionian.report.implementations.code_proof import bars, count_of
from ionian.report.shared.printing import console, print_verdict, put

_MAX_DOUBTS = 3
_SHOWN = ("state", "call", "after", "raises")
PICKS_A_VALUE = (
    "votes = [p.highest_vote for p in self.promises.values() if p.highest_vote]",
    "value = max(votes).value if votes else client_value",
)


def prove_handlers(out: Console, solution: Solution, seed: int) -> str:
    """Within `loaded`: prove any size of cluster, or else each small one. Returns the verdict."""
    translated = votes_translated(solution)
    if translated is None:
        put(out, f"The proof needs `votes` to be {FORMS}.", 0)
        print_verdict(out, "inconclusive", f"{solution.name}: the learner has another form")
        return "inconclusive"
    with translated:
        return _prove_and_report(out, solution, seed)


def _prove_and_report(out: Console, solution: Solution, seed: int) -> str:
    proof = _prove(ANY_SIZE, seed)
    proofs, sizes = [proof], "any number of nodes"
    obstacles = [doubt for outcome in proof.outcomes for doubt in outcome.doubts]
    if obstacles and not proof.refuted:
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
    else:
        _print_obstacles(out, proof)
        out.print(f"Read: {with_paths('proofs/labs/paxos.md')}", soft_wrap=True)
        where = proof.refuted.name if proof.refuted else proof.objection
        print_verdict(out, proof.verdict, f"{solution.name}: {where}")
    return proof.verdict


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
        # Only this process has the student's handlers, so there are no workers.
        proof = prove_code("paxos", nodes, Settings(seed=seed, jobs=0), progress)
    if proof.stopped:
        raise KeyboardInterrupt
    return proof


def _described(doubt: Doubt) -> str:
    return ": ".join(filter(None, [doubt.place, doubt.reason]))


def _print_scope(out: Console, proofs: list[CodeProof]) -> None:
    last = proofs[-1]
    paths = sum(outcome.paths for proof in proofs for outcome in proof.outcomes)
    runs = sum(proof.real_runs.runs for proof in proofs if proof.real_runs)
    put(out, f"covered: {last.subject.covers}", 0)
    put(out, f"{counted(paths, 'path')}, compared with {counted(runs, 'real run')}", 2)
    put(out, "assumed:" if last.is_for_any_size else "assumed, here for the largest size:", 0)
    for caveat in last.caveats:
        if caveat.kind == "assumed":
            put(out, str(caveat), 2)
    put(out, f"not covered: {'; '.join(last.leaves_out)}", 0)


def _print_obstacles(out: Console, proof: CodeProof) -> None:
    if proof.refuted and (example := proof.refuted.counterexample):
        for label, text in example.lines:
            if label in _SHOWN:
                put(out, f"{label}: {text}", 0)
        put(out, f"This claim fails: {example.claim.sentence}", 0, style="bold")
        if example.claim.rule:
            put(out, f"Rule: {example.claim.rule}", 0)
        put(out, "The first state may be unreachable, if your fields have other meanings.", 0)
        return
    for doubt in [*proof.doubts][:_MAX_DOUBTS]:
        put(out, _described(doubt), 0, style="bold")
        put(out, f"to do: {_advice_for(doubt, proof)}", 2)
    if has_added_fields():
        put(out, "The proof does not know the meaning of the fields that you have added.", 0)


def _advice_for(doubt: Doubt, proof: CodeProof) -> str:
    """The engine's own advice is for a maintainer, who may edit the proof."""
    if doubt in proof.gaps:
        return "remove the needless condition or code"
    return "use simpler Python: no prints, no libraries, and only the skeleton's fields"
