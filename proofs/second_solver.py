"""A second solver, cvc5, checks the obligations of a proof, written as SMT-LIB.

`python -m proofs.second_solver` writes the table `proofs/second-solver.md`. With `--deployed`, it
writes `proofs/deployed/second-solver.md`, for AnyRaft, whose queries include those of DeployedRaft.
cvc5 is an optional extra: `pip install -e '.[second-solver]'`. Supports come from the proof's
ledger.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import product
from pathlib import Path

import click
import z3

from model_check.prove.obligations import UNTOUCHED, Obligation, Query
from model_check.prove.prover import Limits, Prover, Support
from proofs import shipped_proof
from proofs.study import PROOFS, supports
from spec.language import IonianError, Protocol

SECONDS = 30.0
"""How long each strategy may think about one query."""

STRATEGIES: tuple[tuple[str, ...], ...] = (
    ("finite-model-find",),
    (),
    ("full-saturate-quant",),
    ("nl-cov",),
)
"""cvc5's options, tried in turn until one decides. Instances for the elements of a small model are
soon all that a refutation takes. The last one is for products of real numbers.
"""


@dataclass(frozen=True)
class Opinion:
    """What cvc5 says of one path's query:
    `unsat` (confirmed), `sat` (contradicted) or `unknown`, and after how many seconds.
    """

    obligation: Obligation
    path: int
    answer: str
    seconds: float
    strategy: str


def script(prover: Prover, query: Query, support: Support, order: int = 1) -> str:
    """One path's query as an SMT-LIB script.

    It must be unsatisfiable. `order=-1` reverses the formulas, which decides some hard queries.
    """
    solver = z3.Solver()
    solver.add(*prover.formulas(query, support)[::order])
    return f"(set-logic ALL)\n{solver.to_smt2()}"


def ask(text: str, options: tuple[str, ...], seconds: float) -> str:
    """cvc5's answer to a script; `unknown` where it does not decide in time.

    IonianError where cvc5 is not installed.
    """
    try:
        import cvc5  # noqa: PLC0415  # an optional extra
    except ImportError:
        raise IonianError(
            "cvc5 is not installed; write: pip install -e '.[second-solver]'"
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
    """cvc5's opinion on each path of each obligation."""
    prover, known = Prover(protocol, frozenset(), Limits()), supports(protocol)
    for obligation in prover.encoding.obligations:
        for path, query in enumerate(prover.encoding.queries(obligation)):
            if query is UNTOUCHED:
                continue
            began = time.process_time()
            answer, strategy = decide(prover, query, known[obligation][path], seconds)
            yield Opinion(obligation, path, answer, time.process_time() - began, strategy)


def decide(prover: Prover, query: Query, support: Support, seconds: float) -> tuple[str, str]:
    """cvc5's answer to one query, and the last strategy that it has tried."""
    # A strategy that decides a query mostly does so at once.
    for limit, order, options in product(sorted({min(1.0, seconds), seconds}), (1, -1), STRATEGIES):
        answer = ask(script(prover, query, support, order), options, limit)
        if answer != "unknown":
            break
    return answer, " ".join(options) or "default"


def table(found: dict[str, list[Opinion]], options: str = "") -> str:
    """The opinions as a page."""
    import cvc5  # noqa: PLC0415  # an optional extra

    lines = [
        "# A second solver confirms the proofs",
        "",
        f"`python -m proofs.second_solver{options}` gives each query to cvc5 {cvc5.__version__}, "
        "with the ledger's lemmas, "
        f"for {SECONDS:g} s in each of {len(STRATEGIES)} strategies and two orders.",
        "Where it does not decide, the proof rests on Z3 alone.",
        "",
        "| proof | queries | confirmed | contradicted | not decided |",
        "|---|---|---|---|---|",
    ]
    for name, all_ in found.items():
        count = {a: sum(o.answer == a for o in all_) for a in ("unsat", "sat", "unknown")}
        lines.append(
            f"| {name} | {len(all_)} | {count['unsat']} | {count['sat']} | {count['unknown']} |"
        )
    open_ = [(name, o) for name, all_ in found.items() for o in all_ if o.answer != "unsat"]
    if open_:
        lines += ["", "| proof | action | lemma | path | answer |", "|---|---|---|---|---|"]
        lines += [
            f"| {n} | {o.obligation.action} | {o.obligation.lemma} | {o.path} | {o.answer} |"
            for n, o in open_
        ]
    return "\n".join([*lines, ""])


@click.command()
@click.option("--deployed", is_flag=True, help="Ask about the proof of AnyRaft and DeployedRaft.")
def main(deployed: bool) -> None:
    """Ask about the proofs of Voting, Paxos, Multi-Paxos and Raft, and write the table."""
    if deployed:
        proof = shipped_proof("any-raft")
        page = table({proof.ir.name: list(opinions(proof))}, " --deployed")
        (Path(__file__).parent / "deployed" / "second-solver.md").write_text(page, encoding="utf-8")
        return
    found = {
        protocol.ir.name: list(opinions(protocol))
        for protocol in (*PROOFS.values(), shipped_proof("multi-paxos"))
    }
    Path(__file__).with_name("second-solver.md").write_text(table(found), encoding="utf-8")


if __name__ == "__main__":
    main()
