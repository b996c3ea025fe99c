"""What the tests of refusals share: a protocol to add a case to, and the check of the place.

In each case `«` stands where the message must point; a case without one points to the top of the
file.
"""

from __future__ import annotations

from collections.abc import Callable
from types import ModuleType

import pytest

from ionian.spec.language import SpecError

DECLARATIONS = '''from __future__ import annotations

import enum

from ionian.spec.language import *


class Node(Sort):
    """A process."""


class Term(Ordered):
    """A number."""


class Index(Position):
    """A position in a sequence."""


class Role(enum.Enum):
    """What a process does."""

    IDLE = 1
    BUSY = 2


@record
class Message:
    """What processes send."""

    sender: Node
    term: Term


@record
class Group:
    """Processes."""

    members: Set[Node]


def group(members: Set[Node]) -> bool:
    """Whether a group is a quorum."""
    return is_quorum(members, Node)


'''

EXAMPLE = '''class Example(Protocol):
    """A protocol with a variable of every kind."""

    flag: bool
    leader: Option[Node]
    role: Map[Node, Role]
    term: Map[Node, Term]
    linked: Map[tuple[Node, Node], bool]
    sent: Set[Message]
    votes: Set[Node]
    log: Seq[Index, Message]
    seen: History[Set[Node]]

    def init(self) -> None:
        self.flag = False
        self.leader = None
        self.role = Map({n: Role.IDLE for n in Node})
        self.term = Map({n: Term(0) for n in Node})
        self.linked = Map({(n, m): False for n in Node for m in Node})
        self.sent = Set()
        self.votes = Set()
        self.log = Seq.empty(Index)
        self.seen = Set()

    @action
    def act(self, n: Node) -> None:
'''

ABSTRACT = '''class Abstract(Protocol):
    """Something to refine."""

    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True


'''

BARE = "`{n}` is a plain Python set, which can change later; write Set({n})"


def refusal(load: Callable[[str], ModuleType], marked: str) -> tuple[str, str]:
    """The message that a marked text is refused with, and the place `file:line:column: ` where it
    should point.
    """
    before, mark, _ = marked.partition("«")
    line, column = (before.count("\n") + 1, len(before) - before.rfind("\n")) if mark else (1, 1)
    with pytest.raises(SpecError) as caught:
        load(marked.replace("«", ""))
    assert (caught.value.line, caught.value.column) == (line, column)
    return str(caught.value), f"{caught.value.file}:{line}:{column}: "
