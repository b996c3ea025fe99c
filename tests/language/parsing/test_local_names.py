"""A local name means what it means in Python, also if it is a plain set or an `if` chooses it."""

import textwrap

import pytest

from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Options
from ionian.spec.language import SpecError
from tests.model_check.explore.native.differential import compare

SPEC = """
from ionian import *
class Level(Ordered): pass

class P(Protocol):
    default_scope = Scope(level=4)
    at: Level
    mark: Option[Level]
    seen: Set[Level]

    def init(self) -> None:
        self.at = Level(0); self.mark = None; self.seen = Set()

    def is_near(self, x: Level) -> bool:
        if x < self.at:
            low = x; high = self.at
        else:
            high = x; low = self.at
        return high <= low + 1

    @invariant
    def some_unseen(self) -> bool:
        unseen = {x for x in Level} - self.seen
        return len(unseen) > 0

    @action
    def move(self, x: Level) -> None:
"""
CHOICES = """
require(self.is_near(x))
if self.mark is None:
    far = x + 2
    to = far - 1
    mark = x
elif x in self.seen:
    mark = None
    to = self.mark
else:
    if x > 0:
        to = x - 1
    else:
        to = self.at + 1
    mark = to
if to == x:
    new = {to}
else:
    new = {y for y in Level if y == self.at}
self.at = to
self.mark = mark
self.seen |= new
"""


def spec_with(body):
    return SPEC + textwrap.indent(body, 8 * " ")


def test_the_engines_agree_with_cpython(load_spec):
    protocol = load_spec(spec_with(CHOICES)).P()
    assert compare(protocol, Options(properties=(), deadlock=False))["violation"] is None
    steps = len(check(protocol, engine="interpreter", deadlock=False).trace.steps)
    assert len(bmc(protocol, depth=steps).trace.steps) == steps


@pytest.mark.parametrize(
    ("body", "error"),
    [
        ("if x > 0: y = x; z = x\nelse: y = self.at\nself.mark = z", "valid only within"),
        ("if x > 0: y = x; x = None\nelse: y = x\nself.at = x", "may be None"),
    ],
)
def test_what_stays_refused(body, error, load_spec):
    with pytest.raises(SpecError, match=error):
        load_spec(spec_with(body))


@pytest.mark.parametrize(
    "body",
    [
        "if x > 0: s = self.seen\nelse: s = {x}\nself.seen = s",
        "if x > 0: s = self.seen\nelse: y = x; s = {y}\nself.seen = s",
        "if x > 0: y = None; y = x; self.mark = y",
        "y = x\nif x > 1: y = 0\nelif x > 0: y += 1\nself.at = y",
        "y = x\nz = self.at\nif x > 1: y = z; z = y + 1\nself.at, self.mark = y, z",
        "y = self.mark\nif y is None: y = x\nself.at = y\nself.mark = x",
        "y = x\nif x > 1: z = y; y = None\nself.mark = y",
        "if x > 0: y = x; self.at = x\nelse: y = self.at\nself.mark = y",
        "s = {x}\nif x > 1: s |= {self.at}\nself.seen = s",
    ],
)
def test_a_name_may_be_set_again(body, load_spec, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    protocol = load_spec(spec_with(body)).P()
    assert compare(protocol, Options(properties=(), deadlock=False))["violation"] is None
