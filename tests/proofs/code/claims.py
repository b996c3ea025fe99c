"""Finds the sentences of the claims in `proofs/code`, and removes one for a while."""

import ast
from contextlib import contextmanager
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

import pytest

from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.raft.refinement.variants import load_variant
from ionian.model_check.prove_code.values.run import Run

FOLDER = Path(__file__).parents[3] / "proofs/code"


@cache
def sentences_of(package):
    """Each claim that is no clause of an invariant, with `*` for a variable part."""
    found = set()
    shared = [FOLDER / "mapped.py"] if package == "raft" else []
    for file in [*(FOLDER / package).rglob("*.py"), *shared]:
        for node in ast.walk(ast.parse(file.read_text())):
            match node:
                case ast.Call(ast.Name("Claim") | ast.Attribute(_, "claim"), [first, *_]):
                    found.add(_text_of(first))
                case ast.Assign(_, value):
                    found.update(map(_text_of, getattr(value, "elts", [value])))
    if package == "raft":
        found.update(each.sentence for each in load_variant("").marked(Kind.CARRIES))
    return {text for text in found if text.endswith(".")}


def _text_of(node):
    if isinstance(node, ast.JoinedStr):
        return "".join(_text_of(part) or "*" for part in node.values)
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


@contextmanager
def without(sentence):
    """Paths and replays skip each claim with this sentence."""
    real = Run.claim

    def claim(run, stated, goal):
        if not fnmatchcase(getattr(stated, "sentence", stated), sentence):
            real(run, stated, goal)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Run, "claim", claim)
        yield
