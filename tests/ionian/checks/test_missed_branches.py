"""A passing check names the branches of the user's code that did not run."""

import random
from pathlib import Path
from textwrap import indent

import pytest

from ionian import Scope, check
from ionian.checks import check_spec
from ionian.model_check.checking.branches import search
from ionian.model_check.checking.branches.conditions import branches_of
from ionian.model_check.checking.branches.probes import Probes
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.shared.running.width_search import WidthSearch
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

COUNTER = """
from ionian import *

class Count(Ordered): pass

class Counter(Protocol):
    default_scope = Scope(count=3)
    fast: Switch
    x: Count
    y: Count
    was_top: History[bool]

    def init(self) -> None:
        self.x = Count(0)
        self.y = Count(0)
        self.was_top = False

    def may_follow(self, c: Count) -> bool:
        return c >= 3 or self.y < self.x or not in_force("follow")

    @action
    def lead(self) -> None:
        if not in_force("follow"):
            if self.x == 1:
                self.y = Count(0)
        self.x = self.x + 1
        if self.x == 2:
            self.was_top = True

    @action
    def follow(self, c: Count) -> None:
        require(self.may_follow(c))
        self.y = self.y + 1 if self.y < self.x else self.y

    @action
    def reset(self) -> None:
        require(self.y == 2)
        self.x = Count(0)
        self.y = Count(0)

    @invariant
    def behind(self) -> bool:
        return self.y <= self.x or self.x > 7
"""
NEVER = [("c >= 3", True), ("self.y < self.x", False)]


def listed(found):
    return [(each["condition"], each["outcome"]) for each in found["missed_branches"]]


@pytest.fixture
def no_cheap_runs(monkeypatch):
    monkeypatch.setattr(search, "_cheap_runs", lambda *_: ())
    monkeypatch.setattr(search, "_PREPARATION", 0)


def test_a_branch_that_never_ran_is_named_and_fails_only_a_strict_check(ionian_check):
    status, text, found = ionian_check(COUNTER)
    assert (status, listed(found)) == (0, NEVER)
    assert "c >= 3 was never true in these scopes" in text
    line = found["missed_branches"][0]["line"]
    assert "c >= 3" in Path(found["missed_branches"][0]["file"]).read_text().split("\n")[line - 1]
    status, text, _ = ionian_check(COUNTER, "--strict")
    assert (status, "2 branches never ran, which --strict does not allow" in text) == (3, True)


@pytest.mark.usefixtures("no_cheap_runs")
def test_the_search_finds_what_the_cheap_runs_miss(ionian_check):
    _, _, found = ionian_check(COUNTER, "--counts", "3")
    assert listed(found) == NEVER
    assert all(each["never"] for each in found["missed_branches"])


def test_without_an_exhaustive_search_a_branch_is_only_not_seen(ionian_check, monkeypatch):
    monkeypatch.setattr(check_spec, "MAX_SECONDS", 0.1)
    status, text, found = ionian_check(COUNTER, "--strict")
    assert (status, listed(found)) == (0, NEVER)
    assert "c >= 3 was not seen to be true" in text


def test_a_reduced_search_never_says_never(load_spec, monkeypatch):
    monkeypatch.setattr(search, "_needs_reductions", lambda _: True)
    passed = check(load_spec(COUNTER).Counter(), engine="interpreter")
    missed = search.missed_branches([passed], Options(), 100)
    assert [(each.condition, each.never) for each in missed] == [(c, False) for c, _ in NEVER]


def test_an_unedited_spec_has_no_branches_to_look_for():
    assert branches_of([Paxos()]) == branches_of([Raft()]) == []


def with_action(body):
    """A counter whose branches are those of this action."""
    rest = """
    def is_fast(self) -> bool:
        return bool(self.fast)

    def allows(self, is_on: bool, c: Count) -> bool:
        return is_on and self.x == c

    def need_speed(self) -> None:
        require(self.is_fast())

    def pick(self) -> Count:
        if self.x < 7:
            return Count(0)
        return Count(1)

    @invariant
    def small(self) -> bool:
        return self.x < 7 or self.y == 0

    @action
    def lead(self) -> None:
        self.x = Count(1)

    @action
    def act(self, c: Count) -> None:
"""
    return COUNTER.partition("    def may_follow")[0] + rest + indent(body, " " * 8)


@pytest.mark.parametrize(
    "body",
    [
        "if self.is_fast():\n    require(c == 7)",
        "is_on = self.is_fast()\nif is_on and c == 7:\n    self.y = c",
        "if c == 7 and self.fast:\n    self.y = c",
        "if self.allows(self.is_fast(), c):\n    self.y = c",
        "require(c == 7)\nself.need_speed()",
        "if not self.is_fast():\n    return\nrequire(c == 7)",
        "if any(self.fast and d == 7 for d in Count):\n    self.y = c",
        'careful = in_force("r")\nif careful:\n    self.y = c\nelse:\n    require(c == 7)',
    ],
)
def test_a_branch_counts_only_if_the_switches_and_the_rules_leave_it_open(load_spec, body):
    spec = load_spec(with_action(body)).Counter
    assert branches_of([spec()]) == []
    other = spec(Scope(count=3, fast=1), without=("r",) * ("in_force" in body))
    texts = {each.text for each in branches_of([other])}
    assert texts & {"c == 7", "d == 7", "self.x == c"}
    assert not texts & {"self.is_fast()", "is_on", "self.fast", "careful"}


def test_a_guard_that_gives_a_parameter_its_values_counts(load_spec):
    text = with_action("require(m in self.sent)").replace("act(self, c: Count", "act(self, m: Note")
    text = text.replace("class Counter", "@record\nclass Note:\n    c: Count\n\nclass Counter")
    text = text.replace("    x: Count\n", "    x: Count\n    sent: Set[Note]\n")
    text = text.replace("self.was_top = False", "self.was_top = False\n        self.sent = set()")
    assert [each.text for each in branches_of([load_spec(text).Counter()])] == ["m in self.sent"]


def test_a_removed_guard_does_not_count(load_spec):
    spec = load_spec(with_action('require(c == 7, rule="r")')).Counter
    assert [len(branches_of([spec(without=rules)])) for rules in ((), ("r",))] == [1, 0]


@pytest.mark.parametrize(
    ("body", "missed"),
    [
        ("if c < 7:\n    return\nself.y = c", [("c < 7", False, True)]),
        ("if c < 7:\n    self.y = c\n    return", []),
        ("if c == 0:\n    return\nelif c < 7:\n    return\nself.y = c", [("c < 7", False, True)]),
        (
            "for d in Count:\n    if d < 7:\n        continue\n    require(d == c)",
            [("d < 7", False, True), ("d == c", True, True)],
        ),
        ("self.y = self.pick()", [("self.x < 7", False, True)]),
        (
            "large = {d for d in Count if d > 7}\nfor e in large:\n    require(e == c or e != c)",
            [("len(large) > 0", True, False), ("e == c", True, True), ("e != c", True, True)],
        ),
    ],
)
def test_lines_below_a_jump_and_in_a_loop_are_named(load_spec, body, missed):
    passed = check(load_spec(with_action(body)).Counter(), engine="interpreter")
    found = search.missed_branches([passed], Options(), 100)
    assert [(each.condition, each.outcome, each.never) for each in found] == missed


def test_further_branches_and_each_scope_have_the_right_label(ionian_check):
    body = "".join(f"if c == {number}:\n    self.y = c\n" for number in range(3, 8))
    _, text, _ = ionian_check(with_action(f"{body}if self.fast:\n    self.y = c"))
    assert "further branches that never ran" in text
    assert "not seen" not in text
    assert "as above:" in text


def random_condition(dice, depth=2):
    if depth and dice.random() < 0.6:
        a, b = (random_condition(dice, depth - 1) for _ in range(2))
        return dice.choice([f"({a} or {b})", f"{a} and {b}", f"{a} or {b}", f"not ({a})"])
    x, y, z = dice.choices(["self.x", "self.y", "c"], k=3)
    number = dice.randrange(4)
    return dice.choice([f"{x} < {y}", f"{x} == {number}", f"{x} <= {y} < {z}", f"{x} in (1, {y})"])


@pytest.mark.slow
@pytest.mark.usefixtures("no_cheap_runs")
@pytest.mark.parametrize(
    "seed", [0, 1, *(pytest.param(n, marks=pytest.mark.long) for n in range(2, 12))]
)
def test_the_compiled_search_agrees_with_probes_in_all_states(load_spec, seed):
    dice = random.Random(seed)
    text = COUNTER.replace("c >= 3", random_condition(dice))
    text = text.replace("if self.y < self.x else", f"if {random_condition(dice)} else")
    protocol = load_spec(text.replace("self.x > 7", "True")).Counter()
    probes = Probes(branches_of([protocol]))
    everywhere = WidthSearch(probes.watching(protocol))
    while everywhere.waiting:
        list(everywhere.expand(everywhere.best()))
    missed = search.missed_branches([check(protocol, deadlock=False)], Options(), 100)
    expected = sorted((each.place.line, each.text, each.outcome) for each in probes.unseen)
    assert sorted((each.line, each.condition, each.outcome) for each in missed) == expected
    assert all(each.never for each in missed)
