"""Whether a computed set is empty, where it has too many possible members for a word."""

import numpy as np
import pytest

from ionian import check

SPEC = """
from ionian import *

class Node(Sort): ...
class Term(Ordered): ...

@record
class Message:
    sender: Node
    term: Term

class P(Protocol):
    default_scope = Scope(node=2, term={terms})
    sent: Set[Message]
    read: Set[Message]
    done: bool

    def init(self) -> None:
        self.sent = Set()
        self.read = Set()
        self.done = False

    def unread(self) -> Set[Message]:
        return self.sent - self.read

    @action
    def send(self, n: Node) -> None:
        self.sent |= {{Message(n, Term(0))}}

    @action
    def take(self, m: Message) -> None:
        require(m in self.sent)
        self.read |= {{m}}

    @action
    def note(self, n: Node) -> None:
        self.done = {test}
"""
TESTS = [
    "not self.sent",
    "not self.sent - self.read",
    "len(self.sent & self.read) == 0",
    "bool((self.read | self.sent) - self.read)",
    "len(self.unread()) > 0",
    "not {Message(n, m.term) for m in self.sent} - self.read",
    "not {m for m in self.sent if m.sender == n}",
]


@pytest.mark.parametrize("terms", [40, 400], ids=["in several words", "in the tail"])
@pytest.mark.parametrize("test", TESTS)
def test_the_native_engine_needs_no_interpreter(load_spec, monkeypatch, test, terms):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    cls = load_spec(SPEC.format(test=test, terms=terms)).P
    with np.errstate(over="ignore"):
        fast, slow = check(cls), check(cls, engine="interpreter")
    assert (fast.engine, fast.warnings, fast.levels) == ("native", [], slow.levels)
