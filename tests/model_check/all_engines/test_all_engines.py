"""Random specs: whatever CPython refutes, no engine accepts.

`compare_engines.py` runs more seeds.
"""

import json
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
import compare_engines
import random_plain_python
import random_sums
from class_styles import STYLES
from engine_runs import ENGINES
from random_cases import Draft
from spec_families import IDIOMS_FROM, SWITCHES_FROM, TURNS

from ionian.language import ir
from ionian.language.introspection.marks import KINDS
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.circuit import TRUE
from ionian.model_check.prove.solving.prover import Discharge
from ionian.spec.language import SpecError
from tests.language.parsing.idiom_specs import IDIOMS, spec_with

SEEDS = (*range(2 * len(TURNS)), *range(SWITCHES_FROM + 1, SWITCHES_FROM + 8, 2))
SEEDS += tuple(range(IDIOMS_FROM, IDIOMS_FROM + len(TURNS) + 1))


@pytest.mark.slow
def test_all_engines_agree_with_cpython(tmp_path):
    reports = [compare_engines.compare(seed, tmp_path, ENGINES) for seed in SEEDS]
    assert [report.findings for report in reports if report.findings] == []
    answered = {
        name for report in reports for name, answer in report.answers.items() if answer != "refused"
    }
    assert answered == {"oracle", *ENGINES}


@pytest.mark.slow
@pytest.mark.parametrize("count", [8, pytest.param(300, marks=pytest.mark.long)])
def test_all_engines_agree_on_values_beyond_their_sorts(count, tmp_path):
    met = Counter()
    for seed in range(count):
        random_sums.compare(seed, tmp_path, met)
    assert {"State", "LeavesScope", "native", "prover"} <= set(met)


@pytest.mark.slow
@pytest.mark.parametrize("count", [12, pytest.param(200, marks=pytest.mark.long)])
def test_all_engines_agree_with_plain_python(count, tmp_path):
    met = Counter()
    for seed in range(count):
        random_plain_python.compare(seed, tmp_path, met)
    assert {"State", "LeavesScope", "native", "formulas"} <= set(met)
    assert met["unprovable"] < count / 10


@pytest.mark.slow
@pytest.mark.parametrize("count", [3, pytest.param(16, marks=pytest.mark.long)])
def test_all_engines_agree_with_plain_python_on_patterns(count, tmp_path):
    met = Counter()
    for seed in range(count):
        random_plain_python.compare(random_plain_python.FIRST_WITH_MATCHES + seed, tmp_path, met)
    assert {"State", "native", "formulas"} <= set(met)


@pytest.mark.slow
def test_all_engines_agree_on_each_idiom(load_spec):
    protocol, met = load_spec(spec_with(IDIOMS)).P(), Counter()
    states = list(protocol.initial_states())
    for state in states:
        random_plain_python.agree_folded(protocol, state)
    random_sums.compare_native(protocol, states[1::4], met)
    assert met["native"]
    assert random_plain_python.export(protocol)


def test_the_specs_have_every_kind_of_node_and_every_style(tmp_path):
    """A new kind of node fails here until random specs have it."""
    nodes = {kind for base in (ir.Expr, ir.Statement, ir.Domain) for kind in base.__subclasses__()}
    missing = {kind for kind in nodes if kind.__module__.startswith(ir.__name__)}
    missing -= {ir.Fits, ir.Within}  # engines get these from `language/scope_bounds`
    assert len(missing) > 50
    # No engine reads a column, or sees an inline helper: `parsing/test_inline.py` compares the IR.
    missing |= {*STYLES, *KINDS} - {"column", "inline"}
    for seed in (*range(IDIOMS_FROM, IDIOMS_FROM + 5), *range(500)):
        try:
            draft = Draft(seed, 0, tmp_path)
        except SpecError:
            continue
        found = draft.names["P"].ir
        missing -= set(map(type, ir.walk_all((found.init, *found.actions, *found.properties))))
        missing -= {*draft.case.styles, *draft.kinds.values()}
        if not missing:
            break
    assert missing == set()


MUTANTS = {
    "interpreter": (
        "ionian.model_check.explore.search.interpreter.Checks.state",
        lambda self, state: "",
    ),
    "native": (
        "ionian.language.parsing.expressions.operators.Operators.conditional",
        lambda self, node, type_: self.parser.parse(node.orelse, type_),
    ),
    "bmc": (
        "ionian.model_check.bounded.unrolling.Unrolling.value",
        lambda self, prop: (TRUE, TRUE),
    ),
    "prove": (
        "ionian.model_check.prove.solving.prover.Prover.discharge",
        lambda self, obligation: Discharge(obligation, "unsat"),
    ),
}


@pytest.mark.parametrize("engine", MUTANTS)
def test_an_injected_fault_is_found_although_a_cross_check_may_correct_it(
    engine, tmp_path, monkeypatch
):
    monkeypatch.setattr(*MUTANTS[engine])
    assert any(
        engine in compare_engines.compare(seed, tmp_path, [engine]).findings for seed in range(30)
    )


@pytest.mark.long
def test_the_command_continues_where_its_log_ends(tmp_path):
    log = tmp_path / "specs.ndjson"
    for end in ("110", "200"):
        subprocess.run(
            [sys.executable, compare_engines.__file__, "100", end, "--log", log], check=True
        )
    assert [json.loads(line)["seed"] for line in log.read_text().splitlines()] == list(
        range(100, 200)
    )


def test_bmc_reports_a_step_without_a_value_whose_model_also_violates_a_property(load_spec):
    with pytest.raises(SpecError, match="is undefined"):
        bmc(load_spec(BELOW_ZERO).Counter(), 1)


BELOW_ZERO = """
from ionian import *

class Count(Ordered):
    pass

class Counter(Protocol):
    default_scope = Scope(count=2)
    x: Count
    moved: bool

    def init(self) -> None:
        self.x = Count(0)
        self.moved = False

    @action
    def down(self) -> None:
        self.moved = True
        self.x -= 1

    @action_property
    def moves(self, after: "Counter") -> bool:
        return after.moved
"""
