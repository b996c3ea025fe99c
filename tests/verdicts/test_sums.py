"""Neither a sum nor history is a guard: a bug at the last element of a sort is found."""

import shutil
from pathlib import Path

import pytest

from ionian.model_check.shared.running.scope_bounds import unchecked_runs

STORED = Path(__file__).parents[1] / "data" / "stored" / "d62713c0"
FOLLOWING = "self.head = self.following()"
LAST_TRY = "if self.failures + 1 > 2:"
RECORDED = "self.first_silent = max(self.first_silent, n + 1)"
FIXED = {" or self.is_tail(n))  # the mistake": ")"}
IN_INIT = {
    "def init(self) ->": "def init(self, n: Node) ->",
    "super().init()": "super().init(n)",
    "self.answered = Set()": "self.answered = Set({p for p in Node if p == n and self.is_tail(n)})",
    "self.first_silent = Node(0)": "self.first_silent = n + 1",
    RECORDED: "pass",
    **FIXED,
}
PLAIN = "check --engine interpreter"


@pytest.mark.parametrize(
    ("command", "violated"),
    [
        ("check sum_chain.py:ChainProof", "answers_are_stored after 1 step"),
        ("bmc sum_chain.py:ChainProof --max-depth 2", "answers_are_stored"),
        ("induct sum_chain.py:ChainProof", "answers_are_stored"),
        ("simulate sum_chain.py:ChainProof", "answers_are_stored"),
        ("check sum_line.py:LineProof", "arrives"),
        ("check sum_lease.py:Lease", "one_holder after 11 steps"),
        ("check sum_poll.py", "gets_an_answer"),
        ("check sum_slots.py:Buffer", "nothing_is_overwritten after 4 steps"),
        ("check sum_tries.py --max-depth 20", "lock_is_returned after 6 steps"),
        ("bmc sum_tries.py --max-depth 6", "lock_is_returned"),
        pytest.param(
            "prove sum_chain.py:ChainProof --workers 1", "answers", marks=pytest.mark.slow
        ),
        pytest.param(
            "prove sum_relay.py:RelayProof --workers 1", "one_works", marks=pytest.mark.slow
        ),
    ],
)
def test_the_bug_is_found(command, violated, ionian):
    status, text = ionian(command)
    assert (status, f"VIOLATED {violated}" in text, "warning" in text) == (1, True, False), text


BY_KEY = {
    "import History": "import Map, History",
    "History[Node]": "History[Map[Node, bool]]",
    "= Node(0)": "= Map({n: False for n in Node})",
    RECORDED: "self.first_silent[n + 1] = True",
    "n < self.first_silent": "n >= 0",
}


@pytest.mark.parametrize("command", [PLAIN, "bmc --max-depth 2", "induct"])
def test_a_run_whose_history_lacks_a_key_does_not_pass(command, ionian, changed):
    status, text = ionian(f"{command} {changed('sum_chain.py', BY_KEY)}:ChainProof")
    assert (status, "answers_are_stored fails in a run" in text) == (3, True), text


@pytest.mark.slow
def test_a_count_from_the_end_of_its_own_sort_hides_no_step_from_z3(ionian, changed):
    edits = {
        "class Node(": "class Time(Ordered): pass\nclass Node(",
        "silent: History[Node]": "silent: History[Time]; default_scope = Scope(node=3, time=2)",
        "= Node(0)": "= Time(0)",
        RECORDED: "if self.is_tail(n): self.first_silent = max(t for t in Time) + 1",
        "n < self.first_silent": "self.first_silent >= 0",
    }
    status, text = ionian(f"prove {changed('sum_chain.py', edits)}:ChainProof --workers 1")
    assert (status, "no lemma can complete" in text) == (1, True), text


@pytest.mark.slow
@pytest.mark.parametrize(("test", "status"), [(">=", 0), (">", 1)])
def test_a_ring_beside_a_value_beyond_its_end(test, status, ionian, changed):
    edits = {
        "import History": "import next_in_ring, History",
        "self.stored |= {n}": "self.stored |= {next_in_ring(n), n + 1 - 1}",
        "self.answered <= self.stored": f"all(next_in_ring(n) {test} 0 for n in self.stored)",
    }
    found, text = ionian(f"prove {changed('sum_chain.py', edits)}:Chain --workers 1 --timeout 0.3")
    assert (found, "no lemma can complete" in text) == (status, bool(status)), text


NEVER_LOST = {"self.lost = True": "pass"}
READ_BY_A_STAGE = {"return self.at == self.to": "return self.at == self.to and self.asked >= 0"}
FORWARD = "self.at = self.at + 1"


@pytest.mark.parametrize("command", ["prove --workers 1", "check"])
@pytest.mark.parametrize("edits", [{}, READ_BY_A_STAGE])
def test_history_hides_no_run_from_a_theorem(edits, command, ionian, changed):
    status, text = ionian(f"{command} {changed('sum_line.py', edits)}:LineProof --liveness")
    assert (status, "VIOLATED arrives" in text) == (1, True), text


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edits", "status"),
    [
        ({FORWARD: f"{FORWARD} + 1 - 1"}, 0),
        ({FORWARD: f"{FORWARD}; self.at = min(self.at, self.to)"}, 0),
        (READ_BY_A_STAGE, 3),
    ],
)
def test_a_liveness_proof_with_values_beyond_the_last_element(edits, status, ionian, changed):
    path = changed("sum_line.py", NEVER_LOST | edits)
    found, text = ionian(f"prove {path}:LineProof --liveness --workers 1")
    assert found == status, text


@pytest.mark.parametrize("command", ["check", "bmc --max-depth 4"])
@pytest.mark.parametrize(
    "wraps",
    [
        "self.head += 1\n        if self.head == len(Slot):\n            self.head = Slot(0)",
        "self.head = self.head + 1 if self.head + 1 in Slot else Slot(0)",
        "self.head = Slot(0) + (self.head + 4 - 3) % len(Slot)",
    ],
)
def test_each_way_to_wrap_round_is_a_step(wraps, command, ionian, changed):
    status, text = ionian(f"{command} {changed('sum_slots.py', {FOLLOWING: wraps})}:Buffer")
    assert (status, "VIOLATED nothing_is" in text, "warning" in text) == (1, True, False), text


@pytest.mark.parametrize("command", ["check", "bmc --max-depth 6"])
def test_a_sequence_may_be_too_long_within_a_step(command, ionian, changed):
    edits = {
        "import Ordered": "import Position, Seq, Ordered",
        "class Tries": "class Index(Position): pass\nclass Tries",
        "attempt=3": "attempt=3, index=1",
        LAST_TRY: "if len(self.log.append(True).append(True).tail) < self.failures:",
        "gone: bool": "gone: bool\n    log: Seq[Index, bool]",
        "self.gone = False": "self.gone = False\n        self.log = Seq.empty(Index)",
    }
    status, text = ionian(f"{command} {changed('sum_tries.py', edits)}")
    assert (status, "VIOLATED lock_is" in text, "warning" in text) == (1, True, False), text


def test_the_interpreter_takes_over_where_a_position_needs_headroom(ionian, changed):
    wraps = "self.head += 1\n        if self.head == len(Slot):\n            self.head = Slot(0)"
    path = changed("sum_slots.py", {FOLLOWING: wraps, "Ordered": "Position"})
    status, text = ionian(f"check {path}:Buffer")
    assert (status, "cannot represent this value" in text) == (1, True), text


def test_an_entry_beyond_the_scope_is_undefined(ionian, changed):
    wraps = "self.head = Slot(0) if self.unread[self.head + 1] else self.following()"
    status, text = ionian(f"check {changed('sum_slots.py', {FOLLOWING: wraps})}:Buffer")
    assert (status, "the map has no entry for 3" in text) == (2, True)


@pytest.mark.parametrize("command", [PLAIN, "bmc --max-depth 1"])
def test_history_removes_no_initial_state(command, ionian, changed):
    status, text = ionian(f"{command} {changed('sum_chain.py', IN_INIT)}:ChainProof")
    assert (status, "VIOLATED answers_are_stored" in text) == (1, True), text


@pytest.mark.parametrize("command", [PLAIN, "bmc --max-depth 4", "induct"])
def test_a_property_of_history_beyond_the_scope_does_not_pass(command, ionian, changed):
    status, text = ionian(f"{command} {changed('sum_chain.py', FIXED)}:ChainProof")
    assert (status, "later_nodes_are_silent cannot be checked" in text) == (3, True), text


def test_a_witness_of_such_history_leaves_the_verdict_passing(ionian, changed):
    path = changed("sum_chain.py", FIXED | {'@lemma("answers")': "@witness", "lemma,": "witness,"})
    status, text = ionian(f"{PLAIN} {path}:ChainProof")
    assert (status, "never reached" in text) == (0, False), text


def test_a_run_with_history_beyond_the_scope_can_be_replayed(ionian, tmp_path):
    file = tmp_path / "run.itf.json"
    assert ionian(f"{PLAIN} sum_chain.py:ChainProof --itf {file}")[0] == 1
    status, text = ionian(f"replay {file}")
    assert (status, "VALID 1 step" in text) == (0, True), text


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edits", "status", "said"),
    [
        ({}, 3, "the history `first_silent` does not fit"),
        ({'lemma("answers")': "witness", "lemma, ": "witness, "}, 0, "PROVED"),
        (BY_KEY, 0, "PROVED"),
        ({"History[Node]": "Node"}, 2, "declare it as History[Node]"),
        ({"require(n in self.stored)": "require(n in self.stored and n + 1 in Node)"}, 0, "PROVED"),
        ({"n + 1)": "n + 1 - 1)", "all(n < self": "all(n <= self"}, 0, "PROVED"),
    ],
)
def test_a_proof_shows_that_its_history_fits(edits, status, said, ionian, changed):
    found, text = ionian(f"prove {changed('sum_chain.py', FIXED | edits)}:ChainProof --workers 1")
    assert (found, said in text) == (status, True), text


@pytest.mark.parametrize("command", [PLAIN, "check --liveness"])
def test_liveness_names_the_runs_that_leave_the_scope(command, ionian, changed):
    path = changed("sum_poll.py", {"min(self.delay + 1, Delay(2))": "self.delay + 1"})
    status, text = ionian(f"{command} {path}")
    assert (status, "not checked for runs that leave the scope of Delay" in text) == (0, True), text


def test_liveness_names_the_runs_that_choose_ever_higher_elements(ionian, changed):
    edits = {
        "time_out(self)": "time_out(self, d: Delay)",
        "self.delay = min(self.delay + 1, Delay(2))": "require(d > self.delay); self.delay = d",
    }
    assert "not checked for runs that" in ionian(f"{PLAIN} {changed('sum_poll.py', edits)}")[1]


@pytest.mark.parametrize(
    ("step", "other", "is_named"),
    [
        ("self.delay = d", "require(self.delay > 0)", True),
        ("require(d < self.delay); self.delay = d", "pass", False),
        ("require(d > self.delay)", "pass", False),
        ("self.delay = max(self.delay, d)", "pass", True),
        ("self.tried[d] = True", "self.delay = max(d for d in Delay if self.tried[d])", True),
        ("self.tried[d] = True", "require(all(d < 2 for d in Delay if self.tried[d]))", True),
        ("self.tried[d] = True", "require(self.tried[self.delay])", False),
    ],
)
def test_only_a_free_choice_that_is_stored_may_grow(step, other, is_named, load_spec):
    text = f"""
from ionian import *
class Delay(Ordered): pass
class P(Protocol):
    delay: Delay
    tried: Map[Delay, bool]
    def init(self) -> None: self.delay = Delay(0); self.tried = Map({{d: False for d in Delay}})
    @action
    def choose(self, d: Delay) -> None: {step}
    @action
    def other(self) -> None: {other}
"""
    assert any(unchecked_runs(load_spec(text).P.ir, ())) == is_named


def test_a_witness_of_history_makes_no_step_count_for_fairness(ionian, changed):
    edits = {
        "import Ordered": "import History, witness, Ordered",
        "answered: bool": "answered: bool\n    odd: History[bool]",
        "self.answered = False": "self.answered = False\n        self.odd = False",
        "def ask(self)": "def ask(self, loud: bool)",
        "self.asking = True": "self.asking = loud\n        self.odd = not self.odd",
        "min(self.delay + 1, Delay(2))": "self.delay + 1",
    }
    seen = "\n    @witness\n    def has_asked(self) -> bool:\n        return self.odd\n"
    for more in ("", seen):
        assert ionian(f"{PLAIN} {changed('sum_poll.py', edits, more)}")[0] == 0


def test_bmc_says_that_it_covers_no_deadlocks(with_caveats):
    assert "not covered: deadlocks" in with_caveats("bmc sum_tries.py --max-depth 2")[1]


def test_a_saved_search_that_lacks_steps_does_not_pass(ionian, tmp_path):
    """0.3.0 has saved the whole search, without the last step."""
    folder = shutil.copytree(STORED / "tries-search", tmp_path / "search")
    status, text = ionian(f"check sum_tries.py --resume {folder}")
    assert (status, "searched again without the folder" in text) == (1, True), text
