"""Each operator of the IR states what it may do, and the analyses follow that statement."""

import subprocess
import sys

import pytest

from ionian.language import ir
from ionian.language.types import BOOL


def test_an_operator_without_facts_is_refused():
    """In another process, because other tests list the subclasses of `Expr`."""
    program = "from ionian.language import ir\nclass Rotate(ir.Expr): pass"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, check=False)
    assert b"TypeError: write `class Rotate(Expr, facts=...)`" in done.stderr


@pytest.mark.parametrize(
    ("facts", "may_lack_value", "may_leave_scope"),
    [
        (ir.Facts.NONE, False, False),
        (ir.Facts.MAY_BE_UNDEFINED, True, False),
        (ir.Facts.MAY_EXCEED_SORT | ir.Facts.MAKES_COLLECTION, False, True),
    ],
)
def test_the_analyses_follow_the_facts(facts, may_lack_value, may_leave_scope, monkeypatch):
    monkeypatch.setattr(ir.InForce, "facts", facts)
    whole = ir.Not(type=BOOL, operand=ir.InForce(type=BOOL, rule="any"))
    assert (ir.may_lack_value(whole), ir.may_leave_scope(whole)) == (
        may_lack_value,
        may_leave_scope,
    )
