"""The edge of the scope makes no verdict green, and none red."""

import pytest

BODY = "require(self.tries + 1 <= 2)\n        self.tries += 1"
pytestmark = pytest.mark.parametrize("engine", ["native", "interpreter"])


@pytest.mark.parametrize(
    "body",
    [
        "self.tries += 1\n        require(self.tries <= 2)",
        "then = self.tries + 1\n        require(then <= 2)\n        self.tries = then",
        "require(self.tries + 9 <= 2)\n        self.tries += 1",
    ],
)
def test_a_guard_after_a_sum_is_a_deadlock(body, engine, ionian, changed):
    status, text = ionian(f"check {changed('guard_after_sum.py', {BODY: body})} --engine {engine}")
    assert (status, "VIOLATED deadlock" in text, "audit" in text) == (1, True, False)


@pytest.mark.parametrize(
    "edits",
    [
        {"<= 2": "<= 7"},
        {"self.tries + 1 <= 2": "int(self.tries + 1) < len(Count)"},
        {"retry(self)": "retry(self, c: Count)", "<= 2": "== c"},
    ],
)
def test_a_step_of_a_larger_scope_is_no_deadlock(edits, engine, ionian, changed):
    status, text = ionian(f"check {changed('guard_after_sum.py', edits)} --engine {engine}")
    assert (status, "1 of them ends only because of the scope" in text) == (0, True)


def test_a_violation_behind_a_sum_asks_for_a_larger_scope(engine, ionian, changed):
    guard = "any(self.term[p] + 1 == self.term[n] for p in Node)"
    path = changed("edge_symmetry.py", {guard: "self.term[n] + 1 > 1"})
    status, text = ionian(f"check {path} --engine {engine}")
    assert (status, "fine fails after overtake" in text, "raise --terms" in text) == (3, True, True)
    assert ionian(f"check {path} --engine {engine} --terms 3")[0] == 1


def test_a_run_without_a_verdict_is_shown(engine, ionian):
    status, text = ionian(f"check deaf_receiver.py --engine {engine}")
    assert status == 3
    assert text.index("transmit") < text.index("INCONCLUSIVE every_value_arrives fails in the run")
