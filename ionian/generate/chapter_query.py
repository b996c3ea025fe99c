"""The query that chapter 1 explains, in parts, as `ionian prove --smt` writes it."""

import functools
import re

from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.smt_lib.query_files import QueryFiles
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs.chapters.runs import model_named

PARTS = ("claim", "sorts", "state", "unknowns", "axioms", "lemmas", "step", "goal")
"""The sections of the file, in order."""


def excerpt(model: str, action: str, lemma: str, *parts: str) -> str:
    """Some sections of an obligation's first file, as a block of Markdown."""
    sections = _sections(model, Obligation(action, lemma))
    text = "".join(sections[part] for part in parts)
    return f"```lisp\n{text.strip()}\n```"


@functools.cache
def _sections(model: str, obligation: Obligation) -> dict[str, str]:
    proof = model_named(model)
    outcome = Prover(proof, frozenset(), Limits()).discharge(obligation)
    file = next(QueryFiles(proof).of_all([outcome]))
    return dict(zip(PARTS, re.split(r"(?m)^(?=; --- )", file.text), strict=True))
