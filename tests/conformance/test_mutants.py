"""Mistakes planted in `impl/` are found. They are a suite of their own: `pytest -m planted`.

A mistake whose place a refactor has removed is skipped. One that survives is a defect of the refinement tests, not of `impl/`.
"""

from __future__ import annotations

import pytest

from conformance.making.limits import limits_restored
from tests.conformance.mutants import TABLE, NotApplicable, Replacement, catch, everyone, planted

QUICK = (
    "a candidate leads with one vote too few",
    "CheckQuorum counts silent followers that are up to date",
    "a learner takes a value with one vote as chosen",
    "Promise leaves before the promise is on disk",
)
"""These are also part of the default tests."""


@pytest.mark.slow
@pytest.mark.planted
@pytest.mark.parametrize("mutant", [pytest.param(m, id=f"{m.package}: {m.name}", marks=[] if m.name in QUICK else pytest.mark.long) for m in everyone()])
def test_a_planted_mistake_is_found(mutant):
    """Within a minute, shrinking included."""
    found = catch(mutant)
    assert found is not None, "it survives"
    assert found.result["minimal"] or found.result["reproduction"].endswith("(c)"), "only the run of a duty is not shortened"
    with limits_restored():
        exec(found.result["reproduction"], {})  # the run shows the mistake and nothing else: correct code passes it


def test_a_mistake_whose_place_is_gone_is_not_applicable(tmp_path):
    with pytest.raises(NotApplicable, match="no_such_function"):
        planted(Replacement("of a function that was removed", "election.no_such_function", print), tmp_path)


def test_the_table_has_every_mistake_and_none_survives():
    rows = [line for line in TABLE.read_text(encoding="utf-8").splitlines() if line.startswith("| ") and "mistake | file" not in line]
    assert [row.split(" | ")[0].removeprefix("| ") for row in rows] == [m.name for m in everyone()]
    assert not [row for row in rows if "survives" in row]
