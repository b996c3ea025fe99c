"""`next`, `min`, `max` and `==` follow the order that a list has in Python."""

from textwrap import indent

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.language.errors import LeavesScope
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.model_check.as_written.comparison import Comparison
from ionian.model_check.as_written.program import Program
from ionian.model_check.explore.saved.spec_digest import spec_digest
from tests.model_check.bounded.agreement import agree_folded

pytestmark = pytest.mark.slow

_SPEC = """
import enum
from ionian import *
class Term(Ordered): ...
class Index(Position): ...
class Role(enum.Enum):
    UP = 2
    DOWN = 1
SHUFFLED = (Term(2), Term(3), Term(0))
class P(Protocol):
    default_scope = Scope(term=4, index=4)
    log: Seq[Index, Term]
    seen: set[Term]
    odd: dict[Term, bool]
    t: Term
    def init(self) -> None:
        self.log = [2, 3, 0, 2]
        self.seen = {0, 1, 3}
        self.odd = {t: int(t) % 2 == 1 for t in Term}
        self.t = 0
    def rises(self, i: Index) -> bool: return self.log[i] < self.log[i + 1]
"""
_DOWN = "xs = sorted(self.seen, reverse=True)\n"
VALUES = {
    "next((e for e in self.log if e < 3), 1)": 2,
    "next((e for e in self.log if e == 1), 3)": 3,
    "next(e for e in self.log.part(2, 4) if e != 2)": 3,
    "next(x for x in range(1, Term(3) + 1) if x in self.seen)": 1,
    "next(b for a, b in zip(self.log, self.log.tail) if a > b)": 0,
    "i = next((i for i, e in enumerate(self.log, 1) if e != 2), None)\n1 if i == 2 else 0": 1,
    "next(b for a in self.log for b in Term if b > a or a == 0)": 3,
    "next(x for x in SHUFFLED if x in self.seen)": 3,
    "xs = [x for x in SHUFFLED if x != 2]\nnext(iter(xs))": 3,
    "1 if next(r for r in Role) is Role.UP else 2": 1,
    # These positions are beyond the scope.
    "next((e for i, e in enumerate(self.log + self.log, 1) if i > 8), 1)": 1,
    "max((e for i, e in enumerate(self.log + self.log, 1) if i > 8), key=int, default=1)": 1,
    # These are undefined after the first match.
    "next(e - 1 for e in self.log)": 1,
    "next(e for e in self.log if e - 1 == 2)": 3,
    "next(self.log[i] for i in self.log.indices() if self.rises(i))": 2,
    "next(t for t in Term if not self.odd[t + 1])": 1,
    "next(t for t in Term if min(x for x in self.seen if x > t) == 3)": 1,
    "next(x for x in sorted(self.log, reverse=True) if x - 1 < 2)": 2,
    # Sorted lists have no ties.
    "next(x for x in sorted(self.seen) if x > 0)": 1,
    "next(self.log[i] for i in sorted(self.log.indices(), reverse=True) if i < 3)": 3,
    "next(iter(sorted(self.log)))": 0,
    "next(t for _, t in sorted((not b, t) for t, b in self.odd.items()))": 1,
    "next(t for t, b in sorted(self.odd.items(), reverse=True) if not b)": 2,
    f"{_DOWN}next(x for x in xs if x < 3)": 1,
    f"{_DOWN}ys = [x for x in xs if x > 0]\nnext(iter(ys))": 3,
    f"{_DOWN}max(xs, key=lambda x: x > 0)": 3,
    "min(sorted(self.log), key=lambda x: x == 3)": 0,
    # False is less than True.
    "min([Term(1), Term(2), Term(0)], key=lambda x: self.odd[x])": 2,
    "max(Term(2), Term(1), key=lambda x: (x > 0, self.odd[x], x))": 1,
}
WITHOUT_VALUE = [
    "next(e for e in self.log if e == 1)",
    "next((e for e in self.log if e - 1 == 0), 1)",
    "next(x for x in sorted(self.log) if x - 1 == 1)",
    "next(iter([e - 1 for e in self.log]))",
]


def spec_with(*cases):
    """A spec with an action for each case, which stores the value of its last line."""
    text = _SPEC
    for number, case in enumerate(cases):
        *lines, value = case.split("\n")
        body = indent("\n".join([*lines, f"self.t = {value}"]), " " * 8)
        text += f"    @action\n    def a{number}(self) -> None:\n{body}\n"
    return text


def result_of(protocol):
    """What the only action stores in the first state. The IR and the text must agree."""
    (state,) = protocol.initial_states()
    (step,) = protocol.choices(protocol.ir.action("a0"), state)
    agree_folded(protocol, state)
    after = protocol.outcome(state, step)
    Comparison(protocol, Program(type(protocol))).step(state, step, after)
    return after.t


@pytest.mark.parametrize("case", VALUES)
def test_the_first_in_pythons_order_wins(case, load_spec):
    assert result_of(load_spec(spec_with(case)).P()) == VALUES[case]


@pytest.mark.parametrize("case", WITHOUT_VALUE)
def test_all_up_to_the_first_match_must_be_defined(case, load_spec):
    protocol = load_spec(spec_with(case)).P()
    with pytest.raises(UNDEFINED, match=r"no member to choose|no element before it"):
        result_of(protocol)


def test_a_step_may_leave_the_scope_before_nothing_matches(load_spec):
    protocol = load_spec(spec_with("self.log.append(0)\nnext(t for t in Term if t > 3)")).P()
    (state,) = protocol.initial_states()
    (step,) = protocol.choices(protocol.ir.action("a0"), state)
    outcome = protocol.outcome(state, step)
    assert isinstance(outcome, LeavesScope)
    Comparison(protocol, Program(type(protocol))).step(state, step, outcome)


@pytest.mark.long
def test_the_native_engine_finds_the_same_values(load_spec):
    tests = []
    for case, expected in VALUES.items():
        *lines, value = case.split("\n")
        tests.append("\n".join([*lines, f"0 if ({value}) == {expected} else 1"]))
    assert check(load_spec(spec_with(*tests)).P(), engine="native").distinct_states == 1


def test_saved_searches_keep_their_digest(load_spec):
    cases = [
        f"{_DOWN}ys = sorted(set(self.log), reverse=True)\n1 if xs == ys else 0",
        "xs = sorted(self.seen)\n1 if xs == [t for t in Term if t != 2] else 0",
        "next((t + 1 for t in Term if self.odd[t]), 0)",
        "next(iter(self.log))",
        "max(self.log, key=lambda e: e > 0)",
        "max(SHUFFLED, key=lambda e: e)",
    ]
    assert spec_digest(load_spec(spec_with(*cases)).P.ir) == "c54ad660bebdd746d6e05a9e"


_SEARCHING = """
from ionian import *
class Index(Position): ...
class P(Protocol):
    log: Seq[Index, bool]
    marks: set[Index]
    def init(self) -> None:
        self.log = []
        self.marks = set()
    @action
    def add(self, b: bool, i: Index) -> None:
        self.log.append(b)
        self.marks.add(i)
    @action
    def find(self, k: Index) -> None:
        require(k in self.marks and 0 < k <= self.log.last and self.log[k])
        i = next(i for i in sorted(self.marks{}) if i <= self.log.last and self.log[i])
        assert self.log[i] and i {} k
    @invariant
    def fine(self) -> bool: return True
"""


@pytest.mark.parametrize(
    ("option", "order", "status"), [(", reverse=True", ">=", 0), ("", "<=", 3)]
)
def test_a_proof_knows_that_only_the_ascending_list_reaches_position_0(
    option, order, status, load_spec
):
    file = load_spec(_SEARCHING.format(option, order)).__file__
    assert run(["prove", file, "--workers", "1"]) == status
