"""What the tests of refusals share: a protocol to add a case to, and the check of the place.

In each case `«` marks where the message must point; a case without one points to the top of the
file. A case has its text, its message, and then how a reader follows the advice (`check_case`).
"""

import ast
import re
from collections.abc import Callable
from textwrap import indent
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


def in_action(text):
    return DECLARATIONS + EXAMPLE + indent(text, " " * 8) + "\n"


def as_member(text):
    return f"{DECLARATIONS}{ABSTRACT}{EXAMPLE}        self.flag = True\n\n{indent(text, '    ')}\n"


def in_subclass(text):
    return as_member("") + f"class Extended(Example):\n{indent(text, '    ')}\n"


def wrong_and_right(text):
    """Both readings of a text with changes of the form `«wrong»right»`."""
    return [re.sub("«(.*?)»(.*?)»", side, text, flags=re.DOTALL) for side in (r"\1", r"\2")]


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


NO_ADVICE = None
"""The message only says what is needed, and suggests no replacement."""
LITERALLY = ""
"""The message ends with the very text that replaces the refused one."""


def check_case(load, spec_of, text, message, followed=LITERALLY):
    """A text is refused with a message, and is accepted once the advice is followed.

    `followed` is the new text, or a dictionary of replacements in the whole file.
    """
    marked = spec_of(text)
    found, place = refusal(load, marked)
    assert found == place + message
    assert set(re.findall(r"\w+(?:_\d+\b|!)", message)) <= set(re.findall(r"\w+", marked))
    if isinstance(followed, dict):
        whole = marked.replace("«", "")
        for old, new in followed.items():
            whole = whole.replace(old, new)
        load(whole)
    elif followed is NO_ADVICE:
        assert not re.search(r"\b(write|use|declare|remove|add|did you mean) ", message)
    else:
        load(spec_of(followed) if followed else with_suggestion(marked, message))


def with_suggestion(marked, message):
    """The text in which the message's suggestion replaces what it quotes, or the marked line."""
    before, _, rest = marked.partition("«")
    suggested = re.search(
        r"(?:write|did you mean) `?(.+?)(`\??| for what .*| if you .*)?$", message
    )
    new, quoted = suggested[1], re.findall(r"`(.+?)`", message[: suggested.start()])
    is_statement = not isinstance(ast.parse(new).body[0], ast.Expr)
    old = rest.partition("\n")[0] if is_statement else next(q for q in quoted if q in rest)
    return before + rest.replace(old, new, 1)
