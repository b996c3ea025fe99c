"""Renews the stale hints and counterexamples of the shipped proofs, and keeps all other lines.

Finding what is stale takes no solver. A hint is stale if it is missing or names a lost lemma, and
a counterexample if CPython no longer confirms it.
"""

from dataclasses import replace

import click

from ionian.generate.proof_hints import PATIENCE, SEEDS, all_links, steps_to_keep, worth_keeping
from ionian.model_check.prove.counterexamples.cti_records import (
    StoredCti,
    own_steps,
    steps_file_of,
    steps_text,
)
from ionian.model_check.prove.hints.proof_hints import (
    hints_file_of,
    hints_text,
    inherited_hints,
    redundant,
)
from ionian.model_check.prove.lemma_dependencies.minimal import Minimizer
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    obligations_of,
    untouched,
)
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover
from ionian.platforms.files import write_file
from ionian.proofs import SHIPPED, shipped_proof


def main() -> None:
    """Renew the records of each proof. `SHIPPED` lists a proof after those that it extends."""
    renewed: dict[type, set[Obligation]] = {}
    for name in SHIPPED:
        proof = shipped_proof(name)
        # A new hint of a base may not suffice for the actions of this proof.
        inherited = {o for base in proof.__mro__ for o in renewed.get(base, ())}
        renewed[proof] = renew(name, Needs(proof), inherited)


def renew(name: str, needs: Needs, doubtful: set[Obligation]) -> set[Obligation]:
    """Renew the two files of a proof. Returns the obligations that were proved again."""
    proof, hints = needs.protocol, needs.outcomes
    prover, wanted = Prover(proof, frozenset(), Limits()), obligations_of(proof)
    failed = [step for step in own_steps(proof) or () if needs.step(step.question) is None]
    doubtful = doubtful | {step.question.obligation for step in failed if not step.question.rule}
    needless = untouched(proof) if inherited_hints(proof) else frozenset()
    known = {*needs.stated, *prover.encoding.facts, *prover.encoding.totality}
    stale = [
        o
        for o in wanted
        if o not in needless
        if o not in hints or o in doubtful or not all(map(known.issuperset, hints[o].support))
    ]
    if not (stale or failed or hints.keys() - wanted):
        return set()
    click.echo(f"{name}: renewing {len(stale)} hints and {len(failed)} counterexamples")
    for obligation in stale:
        hints[obligation] = _hint_for(obligation, hints.get(obligation), prover, name)
    needs.outcomes = {o: hints[o] for o in wanted if o in hints}
    _renew_steps(Minimizer(needs, prover, lambda: False, SEEDS), stale, failed)
    outcomes = worth_keeping(proof, [*needs.outcomes.values()])
    write_file(steps_file_of(proof), steps_text(proof, steps_to_keep(needs)))
    write_file(hints_file_of(proof), hints_text(proof, outcomes, prover.limits.seed))
    if unused := {o.lemma for o in stale}.intersection(redundant(proof, needs.outcomes)):
        click.echo(f"{name}: no other lemma uses {', '.join(sorted(unused))}")
    return set(stale)


def _hint_for(
    obligation: Obligation, old: Discharge | None, prover: Prover, name: str
) -> Discharge:
    found = prover.discharge(obligation, old)
    if not found.discharged:
        raise click.ClickException(
            f"{obligation.label} is open in the proof of {name}. Add a lemma that it needs. If it "
            "is false in this spec, override it there, or list a lemma in `dropped_lemmas`."
        )
    if old is not None and old.support == found.support:
        return old
    paths = zip(prover.encoding.queries(obligation), found.support, strict=True)
    return replace(found, support=tuple(prover.minimal(*path, PATIENCE) for path in paths))


def _renew_steps(minimizer: Minimizer, stale: list[Obligation], failed: list[StoredCti]) -> None:
    needs = minimizer.needs
    for link in all_links(needs):
        if link.obligation in stale:
            minimizer.decide(link.obligation, link.lemma)
    for step in failed:
        minimizer.find_again(step)
