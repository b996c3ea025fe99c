"""Each scratch list of the checker is used by one function, whose name it has."""

import ast
from pathlib import Path

import pytest

from ionian.model_check.explore.certify.checker.kernel import records as of_boxes
from ionian.model_check.explore.certify.checker.rounds.kernel import records as of_rounds


@pytest.mark.parametrize("records", [of_boxes, of_rounds], ids=["boxes", "rounds"])
def test_each_list_has_one_owner(records):
    uses = []
    for path in Path(records.__file__).parent.glob("*.py"):
        nodes = ast.walk(ast.parse(path.read_text(encoding="utf-8")))
        for function in (node for node in nodes if isinstance(node, ast.FunctionDef)):
            for node in ast.walk(function):
                if isinstance(node, ast.Attribute) and ast.unparse(node.value) == "H.scratch":
                    uses.append((function.name, node.attr))
    assert sorted(uses) == sorted((name, name) for name in records.ScratchLists.LAYOUT)
