"""`ionian prove SPEC --liveness`: prove what happens in the end, or explain a stage."""

from __future__ import annotations

from functools import partial
from pathlib import Path

from ionian.cli.shared.files import write_json
from ionian.model_check.prove.lemma_dependencies.why import why as explain_lemma
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_liveness.parsing import selected
from ionian.model_check.prove_liveness.proof import part_for_liveness, prove_liveness
from ionian.model_check.prove_liveness.solving import ClaimProver
from ionian.model_check.shared.process.progress import live_line
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, as_json
from ionian.report.explanations.lemma import print_why
from ionian.report.proofs import liveness_proof as report
from ionian.report.proofs.theorems import print_heading, print_theorem
from ionian.report.shared.printing import console, put
from ionian.shipped_proofs.liveness import find_liveness_proof
from ionian.spec.language import SpecError
from ionian.spec.language.errors import nearest_or


def prove_theorems(
    reference: str,
    *,
    theorems: tuple[str, ...],
    without: tuple[str, ...],
    limits: Limits,
    jobs: int,
    stats: bool,
    json_file: Path | None,
) -> int:
    """Prove, print the report, and return the exit status."""
    load = partial(find_liveness_proof, reference)
    with live_line(console(stderr=True), "reading the theorems") as show:
        proof = prove_liveness(
            load, theorems=theorems, without=without, limits=limits, jobs=jobs, show=show
        )
    write_json(json_file, proof.to_json())
    report.print_liveness_proof(console(), proof, stats)
    return EXIT_STATUS[proof.verdict]


def list_stages(reference: str, json_file: Path | None) -> int:
    """`--why` without a name."""
    spec, out = find_liveness_proof(reference), console()
    theorems = selected(spec)
    write_json(json_file, {"spec": spec.ir.name, "theorems": as_json(theorems)})
    put(out, "Write one of these names after --why.", 0)
    for theorem in theorems:
        print_heading(out, theorem.name, theorem.stated.place)
        report.print_outline(out, theorem)
    return 0


def explain(reference: str, name: str, limits: Limits, json_file: Path | None) -> int:
    """`--why` for a stage, a theorem or a lemma. If a claim of it is open, the status says so."""
    load, out = partial(find_liveness_proof, reference), console()
    spec = part_for_liveness(load)
    if any(prop.name == name for prop in spec.ir.safety_properties):
        with live_line(console(stderr=True), "looking at the proof"):
            found = explain_lemma(load, name, limits)
        write_json(json_file, found.to_json())
        print_why(out, found)
        return EXIT_STATUS["not_proved"] if found.open else 0
    owners = {theorem.name: theorem for theorem in selected(spec)}
    for each in list(owners.values()):
        conditions = (*each.meanwhile, *(stage.condition for stage in each.stages))
        owners |= {condition.name: each for condition in conditions}
    if name not in owners:
        instead = nearest_or(name, owners, "--why without a name lists them")
        raise SpecError(f"{spec.ir.name} has no theorem or stage `{name}`; {instead}")
    theorem = owners[name]
    stage = next((stage for stage in theorem.stages if stage.name == name), None)
    check_provable(spec)
    with live_line(console(stderr=True), "looking at the proof"):
        prover = ClaimProver(spec, frozenset(), limits)
        outcomes = list(prover.outcomes(theorem, name if stage else ""))
    write_json(json_file, as_json({"name": name, "theorem": theorem, "obligations": outcomes}))
    if stage is None:
        print_theorem(out, spec, theorem)
        report.print_formula(out, spec, theorem.name)
        report.print_outline(out, theorem)
    else:
        report.print_stage(out, spec, theorem, stage)
    report.print_support(out, spec, outcomes)
    return 0 if all(each.discharged for each in outcomes) else EXIT_STATUS["not_proved"]
