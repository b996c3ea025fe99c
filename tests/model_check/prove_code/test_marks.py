"""A copy of a marked function reaches the same blocks as the function."""

import ast
from pathlib import Path

from ionian.model_check.prove_code.code import blocks
from ionian.model_check.prove_code.code.blocks import copied, mark_blocks, mark_of


def test_a_copy_has_the_marks_of_branches():
    (function,) = ast.parse("def f(a, b):\n if a or b: b = 1 if a else 2").body
    mark_blocks(function, "f")
    marks = [mark_of(node) for node in ast.walk(function)]
    assert len([*filter(None, marks)]) == 4
    assert [mark_of(node) for node in ast.walk(copied(function))] == marks


def test_no_other_copy_can_lose_them():
    files = Path(blocks.__file__).parent.glob("*.py")
    assert [f.name for f in files if "copy.deepcopy(" in f.read_text("utf-8")] == ["blocks.py"]
