"""A second solver, cvc5, checks the files that `ionian prove --smt` writes.

`python -m ionian.generate.second_solver` regenerates the table in `proofs/trusted-base.md`. With
`--deployed`, it asks about AnyRaft, whose queries include those of DeployedRaft, and with
`--durable` about DurableRaft. cvc5 is an optional extra: `pip install -e '.[second-solver]'`. The
proof hints say which lemmas each query assumes.
"""

import re
import time
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from importlib.metadata import version
from itertools import product

import click
import z3

from ionian.folders import folder_of
from ionian.generate.clone import require_clone
from ionian.generate.lemma_pages import supports
from ionian.model_check.prove.proof_obligations.obligations import Obligation, Query
from ionian.model_check.prove.smt_lib.query_files import QueryFiles
from ionian.model_check.prove.solving.prover import Discharge, Prover, Support
from ionian.platforms.extras import install_command
from ionian.platforms.files import write_file
from ionian.proofs import shipped_proof
from ionian.spec.language import IonianError, Protocol

PAGE = folder_of("proofs") / "trusted-base.md"

SECONDS = 30.0
"""How long each strategy may spend on one query."""

STRATEGIES: tuple[tuple[str, ...], ...] = (
    ("finite-model-find",),
    (),
    ("full-saturate-quant",),
    ("nl-cov",),
)
"""cvc5's options, tried in turn until one decides. Instantiating quantifiers with the elements of a
small model usually finds a refutation quickly. The last strategy is for products of real numbers.
"""


@dataclass(frozen=True)
class Opinion:
    """What cvc5 says of one path's query, and after how many seconds.

    The answer is `unsat` (confirmed), `sat` (contradicted) or `unknown`.
    """

    obligation: Obligation
    path: int
    answer: str
    seconds: float
    strategy: str


def script(prover: Prover, query: Query, support: Support, order: int = 1) -> str:
    """A query as Z3 prints it, for the proofs of liveness, which have no export.

    It must be unsatisfiable. `order=-1` reverses the formulas, which decides some hard queries.
    """
    solver = z3.Solver()
    solver.add(*prover.formulas(query, support)[::order])
    return f"(set-logic ALL)\n{solver.to_smt2()}"


def ask(text: str, options: tuple[str, ...], seconds: float) -> str:
    """cvc5's answer to a script; `unknown` where it does not decide in time.

    Raises IonianError if cvc5 is not installed.
    """
    try:
        import cvc5  # noqa: PLC0415  # an optional extra
    except ImportError:
        raise IonianError(
            f"cvc5 is not installed; write: {install_command('second-solver')}"
        ) from None
    terms = cvc5.TermManager()
    solver = cvc5.Solver(terms)
    solver.setOption("tlimit-per", str(int(seconds * 1000)))
    for option in options:
        solver.setOption(option, "true")
    parser = cvc5.InputParser(solver)
    parser.setStringInput(cvc5.InputLanguage.SMT_LIB_2_6, text, "query")
    symbols, answer = parser.getSymbolManager(), ""
    while not (command := parser.nextCommand()).isNull():
        answer = str(command.invoke(solver, symbols)).strip() or answer
    return answer if answer in ("sat", "unsat") else "unknown"


def opinions(protocol: type[Protocol], seconds: float = SECONDS) -> Iterator[Opinion]:
    """cvc5's opinion on each file of a proof, except those that just assert `false`."""
    queries = QueryFiles(protocol)
    known = supports(protocol)
    outcomes = (
        Discharge(obligation, "unsat", 0, known.get(obligation, ()))
        for obligation in queries.encoding.obligations
    )
    for file in queries.of_all(outcomes):
        if file.needs_solver:
            began = time.process_time()
            answer, strategy = _first_answer((file.text, _reversed(file.text)), seconds)
            yield Opinion(file.obligation, file.path, answer, time.process_time() - began, strategy)


def decide(prover: Prover, query: Query, support: Support, seconds: float) -> tuple[str, str]:
    """cvc5's answer to one query, and the last strategy that it has tried."""
    return _first_answer([script(prover, query, support, order) for order in (1, -1)], seconds)


def _reversed(text: str) -> str:
    """A file with its assertions in the opposite order, which decides some hard queries."""
    declarations, *assertions = re.split(r"(?m)^(?=\(assert)", text.removesuffix("(check-sat)\n"))
    return "".join([declarations, *reversed(assertions), "(check-sat)\n"])


def _first_answer(forms: Sequence[str], seconds: float) -> tuple[str, str]:
    """Try each strategy on each form of a query."""
    # A strategy that decides a query mostly does so at once.
    for limit, text, options in product(sorted({min(1.0, seconds), seconds}), forms, STRATEGIES):
        answer = ask(text, options, limit)
        if answer != "unknown":
            break
    return answer, " ".join(options) or "default"


def write_row(proof: str, answers: Iterable[str]) -> None:
    """Put the counts of cvc5's answers into that proof's row of the page."""
    found = Counter(answers)
    counts = f"{found.total()} | {found['unsat']} | {found['sat']} | {found['unknown']}"
    before, after = PAGE.read_text(encoding="utf-8").split(f"\n| {proof} |")
    _, _, rest = after.partition("\n")
    write_file(PAGE, f"{before}\n| {proof} | {counts} | {version('cvc5')} |\n{rest}")


@click.command()
@click.option("--deployed", is_flag=True, help="Ask about the proof of AnyRaft and DeployedRaft.")
@click.option("--durable", is_flag=True, help="Ask about the proof of DurableRaft.")
def main(deployed: bool, durable: bool) -> None:
    """Ask about the proofs of Voting, Paxos, Multi-Paxos and Raft, and write the table."""
    require_clone()
    large = ["any-raft"] * deployed + ["durable-raft"] * durable
    for name in large or ("voting", "paxos", "multi-paxos", "raft"):
        found = list(opinions(shipped_proof(name)))
        write_row(name, (opinion.answer for opinion in found))
        for opinion in found:
            if opinion.answer != "unsat":
                query = f"{opinion.obligation.action}, {opinion.obligation.lemma}"
                click.echo(f"{name}: {query}, path {opinion.path}: {opinion.answer}")


if __name__ == "__main__":
    main()
