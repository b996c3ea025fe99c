"""An Option is a value only below a guard that excludes None. `«` marks the place."""

from collections.abc import Callable
from textwrap import indent
from types import ModuleType

import pytest

from tests.language.errors.refusals import DECLARATIONS, EXAMPLE, refusal

LEADER = "`self.leader` may be None, but a value of type Node is needed here; first check that `self.leader is not None`"
LOCAL = "`x` may be None, but a value of type Node is needed here; first check that `x is not None`"

# Actions of `Example` in which CPython would propagate None, because their guards do not exclude
# it.
UNGUARDED = [
    ("self.term[«self.leader] = Term(0)", LEADER),
    ("self.flag = self.term[«self.leader] == 0", LEADER),
    ("self.sent |= {Message(«self.leader, Term(0))}", LEADER),
    ("self.votes |= {«self.leader}", LEADER),
    ("self.votes -= {«self.leader}", LEADER),
    ("self.votes = Set({n, «self.leader})", LEADER),
    ("self.log = self.log.append(Message(«self.leader, Term(0)))", LEADER),
    ("require(self.term[«self.leader] == 0)", LEADER),
    ("x = self.leader\nself.votes |= {«x}", LOCAL),
    (
        "self.votes |= {«self.leader if self.flag else n}".replace("«self.leader", "«self.leader"),
        LEADER,
    ),
    ("if self.leader is None:\n    self.votes |= {«self.leader}", LEADER),
    ("if self.leader is not None:\n    self.flag = True\nself.votes |= {«self.leader}", LEADER),
    (
        "if self.leader is not None:\n    self.flag = True\nelse:\n    self.votes |= {«self.leader}",
        LEADER,
    ),
    ("if self.leader is not None or self.flag:\n    self.votes |= {«self.leader}", LEADER),
    ("if not (self.leader is not None and self.flag):\n    self.votes |= {«self.leader}", LEADER),
    ("require(self.leader is not None or self.term[«self.leader] == 0)", LEADER),
    (
        'require(self.leader is not None, rule="a rule may be removed")\nself.votes |= {«self.leader}',
        LEADER,
    ),
    ("require(self.leader is not None)\nself.leader = None\nself.votes |= {«self.leader}", LEADER),
    (
        "require(self.leader is not None)\nif self.flag:\n    self.leader = None\nself.votes |= {«self.leader}",
        LEADER,
    ),
    (
        "require(self.leader is not None)\nfor k in Node:\n    if self.term[«self.leader] == 0:\n        self.role[k] = Role.IDLE",
        LEADER,
    ),
    ("self.votes = Set({«self.leader for k in Node if self.leader is None})", LEADER),
]

# The same guards, in places where they do exclude None.
GUARDED = [
    "require(self.leader is not None)\nself.term[self.leader] = Term(0)\nself.votes |= {self.leader}",
    "require(self.flag and not (self.leader is None))\nself.sent |= {Message(self.leader, Term(0))}",
    "require(self.leader is not None)\nx = self.leader\nself.leader = None\nself.votes |= {x}",
    "if self.leader is None:\n    self.flag = True\nelse:\n    self.votes |= {self.leader}",
    "if not (self.leader is None or self.flag):\n    self.votes |= {self.leader}",
    "require(self.leader is not None and self.leader in self.votes)",
    "require(self.leader is None or self.leader in self.votes)",
    "x = self.leader if self.leader is not None else n\nself.votes |= {x}",
    "self.votes = Set({self.leader for k in Node if self.leader is not None})",
    "require(all(self.leader in self.votes for k in Node if self.leader is not None))",
    "x = self.leader\nrequire(x is not None)\nfor k in Node:\n    self.linked[k, x] = True",
]


@pytest.mark.parametrize(("text", "message"), UNGUARDED, ids=[text for text, _ in UNGUARDED])
def test_an_option_is_refused_as_a_value(
    load_spec: Callable[[str], ModuleType], text: str, message: str
) -> None:
    found, place = refusal(load_spec, DECLARATIONS + EXAMPLE + indent(text, " " * 8) + "\n")
    assert found == place + message


@pytest.mark.parametrize("text", GUARDED)
def test_an_option_is_a_value_below_a_guard(
    load_spec: Callable[[str], ModuleType], text: str
) -> None:
    load_spec(DECLARATIONS + EXAMPLE + indent(text, " " * 8) + "\n")
