"""Declarations are no state, on any Python. `.ci/newest-python` runs this file, too."""

import importlib
import pickle
import sys
from types import ModuleType

import pytest

from ionian.conformance.scenarios.global_state import GlobalState

DECLARATIONS = """
import abc, collections, dataclasses, enum, typing
class Ballot(typing.NamedTuple):
    round: int = 0
Pair = collections.namedtuple("Pair", "first second")
@dataclasses.dataclass(frozen=True, slots=True)
class Vote:
    ballot: Ballot = Ballot()
@dataclasses.dataclass
class Log:
    entries: list[int] = dataclasses.field(default_factory=list)
class Role(enum.Enum):
    LEADER = 1
class Base(abc.ABC):
    term: int
T = typing.TypeVar("T")
class Storage(typing.Protocol[T]):
    def read(self) -> T: ...
Message = Vote | None
LIMIT: typing.Final[int] = 3
"""


def state_of(source, monkeypatch):
    module = ModuleType("declared")
    monkeypatch.setitem(sys.modules, module.__name__, module)
    exec(source, vars(module))
    return module, GlobalState([module.__name__])


@pytest.mark.inside
@pytest.mark.parametrize("header", ["", "from __future__ import annotations"])
def test_declarations_are_no_state(header, monkeypatch):
    module, state = state_of(header + DECLARATIONS, monkeypatch)
    assert module.Vote(module.Ballot(1)) != module.Log()
    assert module.Role(1).name == "LEADER"
    for owner in (module, module.Base, module.Vote):
        assert owner.__annotations__
    assert state.changed() == ""


@pytest.mark.inside
def test_an_iterator_over_a_deque_is_state(monkeypatch):
    _, state = state_of("import collections\nIDS = iter(collections.deque([1]))", monkeypatch)
    assert state.changed() == "declared.IDS"


@pytest.mark.parametrize("core", ["raft", "paxos", "multi_paxos"])
def test_all_state_of_a_core_can_be_seen(core):
    importlib.import_module(f"ionian.impl.{core}")
    own = (f"ionian.impl.{core}", "ionian.impl.host", "ionian.impl.paxos")
    assert GlobalState([name for name in [*sys.modules] if name.startswith(own)]).changed() == ""


SHARING = """
SEEN = []
DEEP = [[[[[[[[{"a": 1}]]]]]]]]
class Node:
    def __init__(self, peers=[]): self.peers = peers
    def vote(self, votes=set()): votes.add(1)
    @property
    def size(self, *, known={}): known[1] = 1
NOBODY = Node(())
def counter():
    count = 0
    def counted():
        nonlocal count
        count += 1
    return counted
HANDLERS = {"count": counter()}
__memo__ = {}
class Table(type("Base", (dict,), {"seen": []})): pass
TABLE = Table()
remember = {}.setdefault
"""


def sharing(source, monkeypatch):
    module = ModuleType("sharing")
    monkeypatch.setitem(sys.modules, module.__name__, module)
    exec(source, vars(module))
    return vars(module), GlobalState((module.__name__,))


@pytest.mark.parametrize(
    "change",
    [
        "SEEN.append(1)",
        "Node.last = 1",
        "Node().vote()",
        "NOBODY.term = 1",
        "LAST = 1",
        "Node().peers.append(1)",
        "Node().size",
        "HANDLERS['count']()",
        "counter.last = 1",
        "remember(1, 2)",
        "__memo__[1] = 1",
        "TABLE.last = 1",
        "Table.seen.append(1)",
        "DEEP[0][0][0][0][0][0][0][0]['a'] = 2",
    ],
)
@pytest.mark.inside
def test_state_outside_the_hosts_is_noticed(change, monkeypatch):
    names, shared = sharing(SHARING, monkeypatch)
    pickle.dumps(names["NOBODY"])
    assert not shared.changed()
    exec(change, names)
    assert shared.changed()


@pytest.mark.parametrize(
    "value",
    ["functools.cache(len)", "itertools.count()", "__import__('random').random", "bytearray(1)"],
)
@pytest.mark.inside
def test_state_that_cannot_be_read_counts_as_changed(value, monkeypatch):
    _, shared = sharing(f"import functools, itertools\nHELD = [{value}]", monkeypatch)
    assert shared.changed()
