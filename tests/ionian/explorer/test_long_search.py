"""A long search pauses for one with reductions. That must not cost it a run."""

import time
from unittest.mock import Mock

import pytest

from ionian import Protocol, Scope, Set, Sort, action, check, eventually, invariant, record, require
from ionian.explorer import search
from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours


class Node(Sort):
    """A sender."""


@record
class Ping:
    node: Node


class WithoutMessages(Protocol):
    is_on: bool

    def init(self) -> None:
        self.is_on = False

    @action
    def switch(self) -> None:
        self.is_on = True

    @invariant
    def is_off(self) -> bool:
        return not self.is_on


class Unfair(Protocol):
    pings: Set[Ping]
    heard: Set[Node]

    def init(self) -> None:
        self.pings = Set()
        self.heard = Set()

    @action
    def send(self, n: Node) -> None:
        self.pings |= {Ping(n)}

    @action
    def receive(self, m: Ping) -> None:
        require(m in self.pings)
        self.heard |= {m.node}

    @invariant
    def has_one_sender(self) -> bool:
        return len(self.heard) <= 1

    @eventually
    def it_hears(self) -> bool:
        return len(self.heard) == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "sizes", "broken"),
    [(WithoutMessages, {}, "is_off"), (Unfair, {"node": 1}, "it_hears")],
)
def test_it_finds_the_run_where_the_reductions_cannot(monkeypatch, spec, sizes, broken):
    pipe = Mock()

    def long_check(protocol, **options):
        """Each search that watches its progress, to stop early, does so."""
        if options["progress"] is not pipe.send:
            return Mock(stopped="interrupted")
        return check(protocol, **options | {"engine": "interpreter"})

    monkeypatch.setattr(search, "check", long_check)
    protocol = spec(Scope(**sizes))
    checker = search._Checker(pipe, time.monotonic() + search.MAX_SECONDS)
    result = search._checked(Behaviours(protocol), Address.of(protocol), None, checker)
    assert result.property == broken
