"""Random protocols, with undefined expressions on either side of every operator: the prover claims
nothing that CPython finds false.
"""

import random
import sys
from collections import Counter
from pathlib import Path

import pytest
import z3

sys.path.insert(0, str(Path(__file__).parent))
sys.path.insert(0, str(Path(__file__).parents[2] / "bounded"))
sys.path.insert(0, str(Path(__file__).parents[2] / "explore" / "native"))
from random_agreement import compare, compare_steps

from ionian.language import ir
from ionian.model_check.prove.proof_obligations.definedness import Definedness
from tests.seeds import shifted

COUNT = 40
"""Random protocols in the default tests."""


def compared(seeds: range, folder: Path) -> Counter[str]:
    """How much evidence was compared, by its kind."""
    seen = Counter[str]()
    for seed in seeds:
        compare(random.Random(seed), folder, seen)
    return seen


@pytest.mark.slow
def test_no_false_claim(tmp_path: Path) -> None:
    seen = compared(range(COUNT), tmp_path)
    assert seen["undefined"] > 10, seen
    assert seen["violated"] > 0, seen


@pytest.mark.long
@pytest.mark.parametrize("seed", range(1000, 1800, 100))
def test_no_false_claim_long(seed: int, tmp_path: Path) -> None:
    seed = shifted(seed)
    compared(range(seed, seed + 100), tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("count", [200, pytest.param(3000, marks=pytest.mark.long)])
def test_steps_agree_where_names_and_keys_collide(count: int, tmp_path: Path) -> None:
    assert sum(compare_steps(random.Random(seed), tmp_path) for seed in range(count)) > count / 3


def test_a_part_whose_value_is_taken_for_granted_is_caught(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A prover that asks only whether the left side of a comparison has a value proves specs that
    are in error.
    """
    honest = Definedness.undefined

    def left_only(self: Definedness, expr: ir.Expr, *rest: object) -> z3.BoolRef:
        return honest(self, expr.left if isinstance(expr, ir.Compare) else expr, *rest)  # type: ignore[arg-type]  # as given

    monkeypatch.setattr(Definedness, "undefined", left_only)
    with pytest.raises(
        AssertionError, match="the prover claims .*'defined'.* CPython finds it false"
    ):
        compared(range(COUNT), tmp_path)
