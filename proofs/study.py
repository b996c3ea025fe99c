"""Keeps `proofs/README.md` and `proofs/raft.svg` up to date: run `python -m proofs.study`.

The page takes each lemma's sentence, reason and formula from the code, and the lemmas that it needs from the ledger. The picture shows the
same graph; its boxes lead to the sections of the page.
"""

from __future__ import annotations

import ast
import inspect
import re
import textwrap
from pathlib import Path

from model_check.prove.graph import Graph, proof_graph, to_svg
from model_check.prove.ledger import ledger_of, read_ledger
from model_check.prove.obligations import IMPLICATION, Obligation
from model_check.prove.prover import Support
from proofs import OF_THE_PAPERS, shipped_proof
from spec.language import IonianError, Protocol

HERE = Path(__file__).parent
README, PICTURE = HERE / "README.md", HERE / "raft.svg"
PROOFS: dict[str, type[Protocol]] = {name: shipped_proof(name) for name in OF_THE_PAPERS}
BEGIN, END = "<!-- from the code and the ledger -->", "<!-- end -->"

_HEADING = re.compile(rf"^### `(\w+)`\n\n(?:{BEGIN}\n.*?{END}\n\n)?", flags=re.MULTILINE | re.DOTALL)


def supports(protocol: type[Protocol]) -> dict[Obligation, tuple[Support, ...]]:
    """What each obligation of a proof uses, by its ledger; IonianError where there is none."""
    found = read_ledger(protocol)
    if not found:
        raise IonianError(f"{ledger_of(protocol)}: no ledger found; write it with `python -m proofs.ledger`")
    return {obligation: hint.support for obligation, hint in found.items()}


def refreshed(text: str) -> str:
    """The page with everything renewed that comes from code and ledgers; IonianError for a heading that names no lemma."""
    graphs = [(protocol, proof_graph(protocol, supports(protocol))) for protocol in PROOFS.values()]

    def section(found: re.Match[str]) -> str:
        lemma = found[1]
        for protocol, graph in graphs:
            if lemma in graph:
                return f"### `{lemma}`\n\n{BEGIN}\n{block(protocol, graph, lemma)}{END}\n\n"
        raise IonianError(f"{README}: the heading `{lemma}` does not name a lemma")

    return _HEADING.sub(section, text)


def block(protocol: type[Protocol], graph: Graph, lemma: str) -> str:
    """A lemma's sentence and reason; folded away, its formula and the lemmas that it needs."""
    says, _, why = next(p.doc for p in protocol.ir.properties if p.name == lemma).partition("\n\n")
    needs: dict[str, list[str]] = {}
    for other in graph[lemma]:
        for action in graph.edges[lemma, other]["actions"]:
            needs.setdefault(action, []).append(f"[`{other}`](#{other})")
    uses = "\n".join(f"- {'Follows from' if action == IMPLICATION else f'`{action}` needs'} {', '.join(links)}." for action, links in needs.items())
    folded = [f"<details><summary>{'Formula and dependencies' if uses else 'Formula'}</summary>", f"```python\n{formula(protocol, lemma)}\n```"]
    return "\n\n".join(part for part in (f"**{says}**", why, *folded, uses, "</details>") if part) + "\n"


def formula(protocol: type[Protocol], lemma: str) -> str:
    """The body of a lemma's method as it stands in the code, without its docstring."""
    text = textwrap.dedent(inspect.getsource(getattr(protocol, lemma)))
    method = ast.parse(text).body[0]
    assert isinstance(method, ast.FunctionDef)
    return textwrap.dedent("\n".join(text.splitlines()[method.body[1].lineno - 1 :]))


def picture(text: str) -> str:
    """The graph of Raft's lemmas as SVG; a box leads to its section in the page, whose text is given."""
    graph = proof_graph(PROOFS["raft"], supports(PROOFS["raft"]))
    return to_svg(graph, {lemma: f"{README.name}#{lemma}" for lemma in _HEADING.findall(text)})


def main() -> None:
    """Write the page and the picture."""
    text = refreshed(README.read_text(encoding="utf-8"))
    README.write_text(text, encoding="utf-8")
    PICTURE.write_text(picture(text), encoding="utf-8")


if __name__ == "__main__":
    main()
