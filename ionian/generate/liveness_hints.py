"""Regenerates the hints of a liveness proof: `python -m ionian.generate.liveness_hints SPEC`.

One file lists the lemmas that each query of a claim uses. The other does so for the obligations of
those lemmas. With `--cvc5`, the second solver answers these queries, for the table in
`proofs/trusted-base.md`.
"""

from collections.abc import Iterator
from dataclasses import replace

import click

from ionian.generate.clone import require_clone
from ionian.generate.proof_hints import FileOf, worth_keeping
from ionian.generate.second_solver import decide, write_row
from ionian.model_check.prove.hints.proof_hints import hints_file_of, hints_text, read_hints
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.obligations import UNTOUCHED
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.model_check.prove_liveness import proof_hints
from ionian.model_check.prove_liveness.parsing import selected
from ionian.model_check.prove_liveness.proof_rule import claims_of
from ionian.model_check.prove_liveness.queries import Queries
from ionian.model_check.prove_liveness.solving import ClaimProver, Outcome
from ionian.platforms.files import write_file
from ionian.shipped_proofs.liveness import SHIPPED, find_liveness_proof
from ionian.spec.language import Protocol

_SECONDS, _CVC5_SECONDS = 5.0, 1.0
"""The time limit for one query: for Z3, and for each strategy of cvc5."""


def record_claims(claims: ClaimProver, file_of: FileOf = proof_hints.hints_file_of) -> None:
    """Write the hints of the claims. A support that is new is made as small as possible."""
    spec, prover, hints = claims.spec, claims.prover, dict[str, tuple[Support, ...]]()
    for theorem in selected(spec):
        queries = Queries(claims.encoding)
        for claim in claims_of(spec.ir, theorem):
            asked = queries.of(claim)
            found = claims.decide(theorem, claim, asked)
            if not found.discharged:
                raise click.ClickException(f"open: {found.name}")
            known = claims.hints.get(found.name, ())
            hints[found.name] = tuple(
                support if support in (*known, ()) else prover.minimal(query, support, 0.1)
                for query, support in zip(asked, found.support, strict=True)
            )
    write_file(file_of(spec), proof_hints.hints_text(hints))


def _proof_of_lemmas(spec: type[Protocol]) -> tuple[Discharge, ...]:
    """The obligations of the lemmas that the hints of the claims name, and of what they need."""
    supports = [
        support for each in proof_hints.read_liveness_hints(spec).values() for support in each
    ]
    used = tuple(sorted({name for support in supports for name in support}))
    if not used:
        return ()
    limits = Limits(_SECONDS)
    found = prove(lambda: spec, selection=Selection(used), limits=limits, jobs=IN_THIS_PROCESS)
    if unproved := [f"{each.obligation.action}/{each.obligation.lemma}" for each in found.open]:
        raise click.ClickException(f"open: {', '.join(unproved)}")
    return found.outcomes


def record_lemmas(spec: type[Protocol], file_of: FileOf = hints_file_of) -> None:
    """Write the hints of the lemmas, without what the class inherits."""
    prover, hints, kept = Prover(spec, frozenset(), Limits()), read_hints(spec), []
    for found in worth_keeping(spec, list(_proof_of_lemmas(spec))):
        hint, support = hints.get(found.obligation), found.support
        if hint is None or hint.support != support:
            pairs = zip(prover.encoding.queries(found.obligation), support, strict=True)
            support = tuple(prover.core(query, used, _SECONDS) for query, used in pairs)
        kept.append(replace(found, support=support))
    write_file(file_of(spec), hints_text(spec, kept, seed=0))


def second_opinions(spec: type[Protocol]) -> Iterator[str]:
    """cvc5's answer to each query of the claims and of their lemmas. `unsat` confirms it."""
    claims = ClaimProver(spec, frozenset(), Limits())
    for theorem in selected(spec):
        queries = Queries(claims.encoding)
        for claim in claims_of(spec.ir, theorem):
            asked = queries.of(claim)
            supports = claims.hints.get(Outcome.untried(theorem, claim).name, ((),) * len(asked))
            for query, support in zip(asked, supports, strict=True):
                yield decide(claims.prover, query, support, _CVC5_SECONDS)[0]
    prover = Prover(spec, frozenset(), Limits())
    for found in _proof_of_lemmas(spec):
        asked = prover.encoding.queries(found.obligation)
        for query, support in zip(asked, found.support, strict=True):
            if query is not UNTOUCHED:
                yield decide(prover, query, support, _CVC5_SECONDS)[0]


@click.command()
@click.argument("specs", nargs=-1)
@click.option("--cvc5", "asks_cvc5", is_flag=True, help="Ask cvc5 about the shipped proofs.")
def main(
    specs: tuple[str, ...],
    asks_cvc5: bool,
    claims_file_of: FileOf = proof_hints.hints_file_of,
    lemmas_file_of: FileOf = hints_file_of,
) -> None:
    """Write the proof hints of some liveness proofs."""
    if not specs and not asks_cvc5:
        raise click.UsageError("name a proof, or write --cvc5")
    if asks_cvc5:
        require_clone()
    for spec in specs:
        claims = ClaimProver(find_liveness_proof(spec), frozenset(), Limits(_SECONDS))
        record_claims(claims, claims_file_of)
        record_lemmas(claims.spec, lemmas_file_of)
    if asks_cvc5:
        for name in SHIPPED:
            write_row(f"liveness of {name}", second_opinions(find_liveness_proof(name)))


if __name__ == "__main__":
    main()
