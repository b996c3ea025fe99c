"""The bounds of the scope never make a verdict pass or fail."""

import pytest

BODY = "require(self.tries + 1 <= 2)\n        self.tries += 1"
pytestmark = pytest.mark.parametrize("engine", ["native", "interpreter"])


@pytest.mark.parametrize(
    "body",
    [
        "self.tries += 1\n        require(self.tries <= 2)",
        "then = self.tries + 1\n        require(then <= 2)\n        self.tries = then",
        "require(self.tries + 1 < len(Count))\n        self.tries += 1",
        "require(self.tries + 2 <= 3)\n        self.tries += 1",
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
        {BODY: "self.tries += 1\n        require(self.tries <= 7)"},
    ],
)
def test_a_step_of_a_larger_scope_is_no_deadlock(edits, engine, ionian, changed):
    status, text = ionian(f"check {changed('guard_after_sum.py', edits)} --engine {engine}")
    assert (status, "1 of them ends only because of the scope" in text) == (0, True)


def with_map(guard):
    return {
        "import Ordered": "import Map, Ordered",
        "tries: Count": "tries: Count\n    seen: Map[Count, bool]",
        "= Count(0)": "= Count(0)\n        self.seen = Map({c: False for c in Count})",
        "self.tries + 1 <= 2": guard,
    }


def with_argument(guard):
    return {"retry(self)": "retry(self, c: Count)", "self.tries + 1 <= 2": guard}


@pytest.mark.parametrize(
    ("edits", "status"),
    [
        (with_map("not self.seen[self.tries + 1] and self.tries < 2"), 1),
        (with_map("not self.seen[self.tries + 1]"), 0),
        (with_argument("c > 0 and self.tries + c <= 2"), 1),
        (with_argument("c > 0 and self.tries + c <= 3"), 0),
        (with_argument("self.tries + 100 == c"), 1),
        ({"+ 1 <=": "+ 100 <="}, 1),
    ],
)
def test_maps_arguments_and_long_strides_hide_no_deadlock(edits, status, engine, ionian, changed):
    assert ionian(f"check {changed('guard_after_sum.py', edits)} --engine {engine}")[0] == status


def test_a_violation_behind_a_sum_is_found(engine, ionian, changed):
    guard = "any(self.term[p] + 1 == self.term[n] for p in Node)"
    path = changed("edge_symmetry.py", {guard: "self.term[n] + 1 > 1"})
    status, text = ionian(f"check {path} --engine {engine}")
    assert (status, "VIOLATED fine" in text) == (1, True)


def test_a_run_without_a_verdict_is_shown(engine, ionian):
    status, text = ionian(f"check deaf_receiver.py --engine {engine}")
    assert status == 3
    assert text.index("transmit") < text.index("INCONCLUSIVE every_value_arrives fails in the run")
