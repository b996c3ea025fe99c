"""`ionian why NAME --liveness`: explain a theorem, a stage or a lemma of a liveness proof."""

from functools import partial
from pathlib import Path

from rich.console import Console

from ionian.cli.shared.files import write_json
from ionian.language.errors import nearest_or
from ionian.model_check.prove.lemma_dependencies.why import why as explain_lemma
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_liveness.parsing import selected
from ionian.model_check.prove_liveness.proof import part_for_liveness
from ionian.model_check.prove_liveness.solving import ClaimProver
from ionian.model_check.prove_liveness.theorems import Theorem
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, as_json
from ionian.model_check.shared.words.wording import summary_of
from ionian.platforms.progress import live_line
from ionian.report.explanations.lemma import print_why, print_why_briefly
from ionian.report.proofs import liveness_proof as report
from ionian.report.proofs.theorems import print_heading, print_theorem
from ionian.report.shared.printing import console, print_next_why, put
from ionian.shipped_proofs.liveness import SHIPPED, find_liveness_proof
from ionian.spec.language import Protocol, SpecError

_DEFAULT_SPEC = "raft"


def spec_with(name: str) -> str:
    """The first shipped liveness proof that has the name. Raises SpecError if none has."""
    if not name:
        return _DEFAULT_SPEC
    names: list[str] = []
    for reference in dict.fromkeys((_DEFAULT_SPEC, *SHIPPED)):
        spec = find_liveness_proof(reference)
        names += [*_theorems_by_name(spec), *(p.name for p in spec.ir.safety_properties)]
        if name in names:
            return reference
    instead = nearest_or(name, names, "`ionian why --liveness` lists the names")
    raise SpecError(f"no shipped liveness proof has the name `{name}`; {instead}")


def list_stages(
    reference: str, json_file: Path | None, *, out: Console | None = None, brief: bool = False
) -> int:
    """List the theorems with their stages. `brief` gives only what each theorem says."""
    spec, out = find_liveness_proof(reference), out or console()
    theorems = selected(spec)
    write_json(json_file, {"spec": spec.ir.name, "theorems": as_json(theorems)})
    for theorem in theorems:
        if brief:
            says = summary_of(theorem.stated.doc)
            put(out, f"{theorem.name}: {says}" if says else theorem.name, 0)
        else:
            print_heading(out, theorem.name, theorem.stated.place)
            report.print_outline(out, theorem)
    for theorem in theorems[:1]:
        print_next_why(out, reference, theorem.name, "--liveness")
    return 0


def explain(
    reference: str,
    name: str,
    limits: Limits,
    json_file: Path | None,
    *,
    out: Console | None = None,
    brief: bool = False,
) -> int:
    """Explain a stage, a theorem or a lemma. The status is 3 if one of its obligations is open."""
    load, out = partial(find_liveness_proof, reference), out or console()
    spec = part_for_liveness(load)
    if any(prop.name == name for prop in spec.ir.safety_properties):
        with live_line(console(stderr=True), "looking at the proof"):
            found = explain_lemma(load, name, limits)
        write_json(json_file, found.to_json())
        if brief:
            print_why_briefly(out, found, ())
        else:
            print_why(out, found)
        return EXIT_STATUS["not_proved"] if found.open else 0
    owners = _theorems_by_name(spec)
    if name not in owners:
        instead = nearest_or(name, owners, "leave out the name to list them")
        raise SpecError(f"{spec.ir.name} has no theorem or stage `{name}`; {instead}")
    theorem = owners[name]
    stage = next((stage for stage in theorem.stages if stage.name == name), None)
    check_provable(spec)
    with live_line(console(stderr=True), "looking at the proof"):
        prover = ClaimProver(spec, frozenset(), limits)
        outcomes = list(prover.outcomes(theorem, name if stage else ""))
    write_json(json_file, as_json({"name": name, "theorem": theorem, "obligations": outcomes}))
    is_proved = all(each.discharged for each in outcomes)
    if brief and not is_proved:  # the list of open obligations may not fit the screen
        put(out, f"{name} is not proved", 0, style="yellow")
    if stage is None:
        print_theorem(out, spec, theorem)
        report.print_formula(out, spec, theorem.name)
        report.print_outline(out, theorem)
    else:
        report.print_stage(out, spec, theorem, stage)
    report.print_support(out, spec, outcomes)
    return 0 if is_proved else EXIT_STATUS["not_proved"]


def _theorems_by_name(spec: type[Protocol]) -> dict[str, Theorem]:
    """Each theorem under its own name, and under those of its stages and invariants."""
    owners = {theorem.name: theorem for theorem in selected(spec)}
    for each in list(owners.values()):
        conditions = (*each.meanwhile, *(stage.condition for stage in each.stages))
        owners |= {condition.name: each for condition in conditions}
    return owners
