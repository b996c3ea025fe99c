"""Corner cases of evaluation, compared in both engines: failing inside loops, order of evaluation,
Options as values.
"""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
import corners
from differential import compare, uncompiled

from ionian.model_check.explore.common.contract import Options


@pytest.mark.slow
def test_both_engines_agree():
    """The same statistics, or the same undefined expression."""
    uncompiled("corner", *corners.DEFINED, *corners.UNDEFINED)


@pytest.mark.slow
def test_whichever_part_fails_first_decides():
    """An undefined expression and a step out of the scope, in both orders in
    every construct.
    """
    uncompiled("order")


def test_compiled():
    """Leaving loops within loops, through the compiler."""
    found = compare(corners.FailsInInnerLoop(), Options(), workers=(1, 2))
    assert (found["generated"], found["coverage"]["turns"]) == (10, (5, 0, 0))
