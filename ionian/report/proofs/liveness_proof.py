"""The reports of `ionian prove --liveness` and `ionian why --liveness`."""

from collections.abc import Sequence

from rich.console import Console
from rich.text import Text

from ionian.language.types import BOOL, SetType
from ionian.model_check.prove.hints.proof_hints import solver_version
from ionian.model_check.prove.result import scope_of
from ionian.model_check.prove_liveness.proof import LivenessProof
from ionian.model_check.prove_liveness.semantics import with_all_variables
from ionian.model_check.prove_liveness.solving import Outcome
from ionian.model_check.prove_liveness.theorems import Applied, RankPart, Stage, Theorem
from ionian.model_check.shared.words.wording import counted, duration, number
from ionian.platforms.workers import MEMORY_ADVICE, lacked_memory
from ionian.report.counterexamples.counterexample import print_steps
from ionian.report.counterexamples.questions import answers_in_steps
from ionian.report.model_checking.cross_check import print_refutation, refuted
from ionian.report.proofs.proof import print_open
from ionian.report.proofs.theorems import (
    command_for,
    print_heading,
    print_lasso,
    print_theorem,
    values_of,
)
from ionian.report.shared.caveats import meaning
from ionian.report.shared.printing import (
    print_caveats,
    print_next,
    print_origin,
    print_verdict,
    put,
)
from ionian.report.shared.property_names import print_names
from ionian.shipped_proofs.catalogue import formula
from ionian.spec.language import Protocol, Scope


def print_liveness_proof(out: Console, proof: LivenessProof, stats: bool = False) -> None:
    """Print the theorems with their assumptions, or else what is wrong; and last the verdict."""
    spec, lasso = proof.protocol, proof.lasso
    out.print(Text(f"{spec.ir.name}: liveness", style="bold"))
    if lasso is None:
        found = _print_obligations(out, proof, stats)
    else:
        print_theorem(out, spec, next(t for t in proof.theorems if t.name == lasso.trace.violates))
        out.print()
        print_origin(out, lasso.trace.origin)
        found = print_lasso(out, lasso)
    caveats = proof.caveats
    out.print()
    print_verdict(out, proof.verdict, meaning(found, caveats))
    if proof.verdict == "proved":
        print_names(out, [theorem.name for theorem in proof.theorems])
    print_caveats(out, caveats)
    if lasso is not None:
        print_next(out, f"next, for a short run: {command_for(lasso)}")


def _print_obligations(out: Console, proof: LivenessProof, stats: bool) -> str:
    """Returns the meaning of the verdict."""
    spec, lemmas = proof.protocol, proof.lemmas
    if proof.verdict == "proved":
        for theorem in proof.theorems:
            print_theorem(out, spec, theorem, proof.theorems)
        out.print()
    _print_figures(out, proof, stats)
    print_open_claims(out, spec, proof.without, proof.open)
    if lemmas is not None and lemmas.cross_check and lemmas.cross_check.refutation:
        print_refutation(out, lemmas.cross_check.refutation)
        return refuted(lemmas.cross_check.refutation, "the liveness proof needs this property")
    if proof.stopped:
        return proof.stopped
    if lemmas is not None and lemmas.open:
        print_open(out, lemmas)
        names = ", ".join(dict.fromkeys(each.obligation.lemma for each in lemmas.open))
        return f"the stages need unproved lemmas: {names}"
    if proof.open:
        return f"open in {', '.join(dict.fromkeys(each.theorem for each in proof.open))}"
    count = counted(len(proof.theorems), "liveness theorem holds", "liveness theorems hold")
    return f"{count} under these assumptions, for {scope_of(spec, proof.without)}"


def _print_figures(out: Console, proof: LivenessProof, stats: bool) -> None:
    results = [each.discharged for each in proof.outcomes]
    results += [] if proof.lemmas is None else [each.discharged for each in proof.lemmas.outcomes]
    done = f"{number(sum(results))} of {counted(len(results), 'obligation')} proved"
    put(out, f"{done} by {solver_version()} in {duration(proof.seconds)}", 0)
    if stats and proof.verdict == "proved":
        runs = counted(sum(each.reached for each in proof.played.values()), "fair run")
        put(out, f"cross-check: {runs} led from a reachable start to the goal", 0, style="dim")
    for name, played in proof.played.items() if stats else ():
        queries = counted(sum(len(each.support) for each in proof.claims[name]), "query", "queries")
        seconds = duration(sum(each.seconds for each in proof.claims[name]))
        runs = f"{played.reached} of {played.started} runs ended within their scope"
        put(out, f"{name}: {queries} in {seconds}; {runs}", 2)
    if stats and proof.lemmas is not None:
        count = counted(len(proof.lemmas.outcomes), "obligation")
        put(out, f"lemmas: {count} in {duration(proof.lemmas.seconds)}", 2)


def print_open_claims(
    out: Console, spec: type[Protocol], without: frozenset[str], outcomes: Sequence[Outcome]
) -> None:
    """Print the open claims, and the small state or step of the first that has one."""
    for each in outcomes:
        if each.result == "sat":
            put(out, f"open: {each.name}", 0, style="yellow")
        elif each.result == "unknown":
            why = each.reason or "allow more with --timeout, or name the lemmas in `uses`"
            if lacked_memory(each.reason):
                why = f"{each.reason}; {MEMORY_ADVICE}"
            text = f"open: {each.theorem}: perhaps {each.denies}: not decided; {why}"
            put(out, text, 0, style="yellow")
    first = next((each for each in outcomes if each.case), None)
    if first is None or first.case is None:
        return
    case = first.case
    cluster = with_all_variables(spec(Scope(**case.step.sizes), without=tuple(without)))
    found = case.step.decoded(cluster)
    sizes = ", ".join(f"{name}={size}" for name, size in case.step.sizes.items())
    out.print()
    if case.given:
        put(out, f"For {values_of(case.given)}:", 0)
    start = "a state that satisfies all lemmas" + (f" ({sizes})" if sizes else "")
    answers = answers_in_steps(cluster, found.steps, found.states)
    print_steps(out, start, found.steps, found.states, case.read, answers)
    out.print()
    put(out, f"If state 0 cannot be reached, add a lemma. Otherwise {first.fix}.", 0)


# --- `ionian why`


def print_outline(out: Console, theorem: Theorem) -> None:
    """Print the parts of a theorem's proof, one on each line."""
    for kept in theorem.meanwhile:
        put(out, f"meanwhile {_named(kept)}", 2)
    for position, stage in enumerate(theorem.stages, start=1):
        put(out, f"stage {position}, {_named(stage.condition)}", 2)


def print_stage(out: Console, spec: type[Protocol], theorem: Theorem, stage: Stage) -> None:
    """Print what a stage says, and why it is reached."""
    helper, position = stage.condition.helper, theorem.stages.index(stage)
    print_heading(out, stage.name, helper.place)
    each = "".join(f", for each {binder.name}" for binder in stage.parameters)
    put(out, f"stage {position + 1} of {len(theorem.stages)} of {theorem.name}{each}", 2)
    for paragraph in filter(None, helper.doc.split("\n\n")):
        put(out, " ".join(paragraph.split()), 2)
    print_formula(out, spec, stage.name)
    if position:
        put(out, f"Already true: {', '.join(s.name for s in theorem.stages[:position])}", 0)
    if stage.unless is not None:
        put(out, "If it were false infinitely often, this step would reach the goal:", 0)
        put(out, f"- {stage.unless.fair.says}", 2)
    if stage.by:
        put(out, "Until it is true, one of these fair steps stays enabled:", 0)
    for helpful in stage.by:
        put(out, f"- {helpful.fair.says}", 2)
        if helpful.when is not None:
            put(out, f"when {_named(helpful.when)}", 4, style="dim")
    if stage.rank:
        put(out, "That step reaches the stage, or lowers this rank. No step raises it:", 0)
    for weight, part in enumerate(stage.rank, start=1):
        put(out, f"{weight}. {part.value.name} {_direction(part)}. {part.value.says}", 2)


def print_formula(out: Console, spec: type[Protocol], name: str) -> None:
    """Print the body of a method between empty lines."""
    out.print()
    for line in formula(spec, name).splitlines():
        put(out, line, 4)
    out.print()


def print_support(out: Console, spec: type[Protocol], outcomes: Sequence[Outcome]) -> None:
    """Print how many claims are proved, the lemmas that they assume, and what is open."""
    used = {name for each in outcomes for support in each.support for name in support}
    lemmas = ", ".join(p.name for p in spec.ir.properties if p.name in used) or "no lemma"
    done = sum(each.discharged for each in outcomes)
    put(out, f"Z3 proves {done} of its {counted(len(outcomes), 'obligation')}, from {lemmas}.", 0)
    print_open_claims(out, spec, frozenset(), outcomes)


def _named(applied: Applied) -> str:
    return f"{applied.name}: {applied.says}" if applied.says else applied.name


def _direction(part: RankPart) -> str:
    type_ = part.value.helper.body.type
    if part.bound is not None:
        return f"rises to {part.bound.name}"
    if isinstance(type_, SetType):
        return "shrinks"
    return "becomes false" if type_ == BOOL else "decreases"
