"""Writes the files of this folder anew: `python -m proofs.progress.record SPEC`.

The two ledgers keep a small support for each query of a claim, and of a lemma that a claim needs.
With `--cvc5`, the second solver answers these queries, and the result is `second-solver.md`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from importlib.metadata import version
from pathlib import Path

import click

from model_check.behaviour.files import write_file
from model_check.progress import ledger
from model_check.progress.proof import with_their_needs
from model_check.progress.queries import Queries
from model_check.progress.reading import selected
from model_check.progress.rule import claims_of
from model_check.progress.solving import ClaimProver, Outcome
from model_check.prove.definedness import DEFINED
from model_check.prove.ledger import ledger_of, ledger_text, read_ledger
from model_check.prove.obligations import UNTOUCHED, Query
from model_check.prove.prover import Limits, Support
from proofs.ledger import Search, worth_keeping
from proofs.progress import SHIPPED, find_progress
from proofs.second_solver import decide
from spec.language import Protocol

_SECONDS = 5.0
"""How long each strategy of cvc5 may think about one query."""


def record_claims(claims: ClaimProver) -> None:
    """Write the ledger of the claims. A support that is new is made as small as possible."""
    spec, prover, hints = claims.spec, claims.prover, dict[str, tuple[Support, ...]]()
    for theorem in selected(spec):
        queries = Queries(prover.encoding)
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
    write_file(ledger.ledger_of(spec), ledger.ledger_text(hints))


def record_lemmas(claims: ClaimProver) -> None:
    """Write the ledger of the lemmas, without what the class inherits."""
    spec, search, hints = claims.spec, Search(claims.prover, seeds=1), read_ledger(claims.spec)
    found = [search.discharge(o, hints.get(o)) for o in claims.prover.encoding.obligations]
    for outcome in (outcome for outcome in found if not outcome.discharged):
        click.echo(f"open: {outcome.obligation.action}/{outcome.obligation.lemma}")
    write_file(ledger_of(spec), ledger_text(spec, worth_keeping(spec, found), seed=0))


def _all_queries(claims: ClaimProver) -> Iterator[tuple[Query, Support]]:
    """The queries of the claims and of their lemmas, each with its support in the ledgers."""
    spec, encoding, used = claims.spec, claims.prover.encoding, {DEFINED}
    for theorem in selected(spec):
        queries = Queries(encoding)
        for claim in claims_of(spec.ir, theorem):
            asked = queries.of(claim)
            supports = claims.hints.get(Outcome.untried(theorem, claim).name, ((),) * len(asked))
            used.update(*supports)
            yield from zip(asked, supports, strict=True)
    hints, needed = read_ledger(spec), with_their_needs(spec, used)
    for obligation in (o for o in encoding.obligations if o.lemma in needed):
        for path, query in enumerate(encoding.queries(obligation)):
            if query is not UNTOUCHED:
                yield query, hints[obligation].support[path]


def second_opinions(spec: type[Protocol]) -> Counter[str]:
    """How often cvc5 gives each answer: `unsat` confirms a query, and `sat` contradicts it."""
    claims = ClaimProver(spec, frozenset(), Limits())
    return Counter(decide(claims.prover, *each, _SECONDS)[0] for each in _all_queries(claims))


def table_row(name: str) -> str:
    """The line of a shipped proof in `second-solver.md`."""
    found = second_opinions(find_progress(name))
    return f"| {name} | {found.total()} | {found['unsat']} | {found['sat']} | {found['unknown']} |"


def _page() -> str:
    lines = [
        "# A second solver confirms the proofs of progress",
        "",
        f"`python -m proofs.progress.record --cvc5` gives cvc5 {version('cvc5')} each query of the "
        "rule and of the lemmas",
        f"that it needs, for {_SECONDS:g} s in each strategy. "
        "Where cvc5 does not decide, the proof rests on Z3 alone.",
        "",
        "| proof | queries | confirmed | contradicted | not decided |",
        "|---|---|---|---|---|",
        *map(table_row, SHIPPED),
    ]
    return "\n".join(lines) + "\n"


@click.command()
@click.argument("specs", nargs=-1)
@click.option("--cvc5", "asks_cvc5", is_flag=True, help="Ask cvc5 about the shipped proofs.")
def main(specs: tuple[str, ...], asks_cvc5: bool) -> None:
    """Write the ledgers of some proofs of progress."""
    if not specs and not asks_cvc5:
        raise click.UsageError("name a proof, or write --cvc5")
    for spec in specs:
        claims = ClaimProver(find_progress(spec), frozenset(), Limits(timeout=5))
        record_claims(claims)
        record_lemmas(claims)
    if asks_cvc5:
        write_file(Path(__file__).with_name("second-solver.md"), _page())


if __name__ == "__main__":
    main()
