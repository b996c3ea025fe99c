"""The classes and functions that the language refuses, and how it lists the errors of a file."""

from collections.abc import Callable
from pathlib import Path
from textwrap import indent
from types import ModuleType

import pytest

import ionian.spec.abstract.consensus
from ionian.language.errors import short_path
from ionian.spec.language import SpecError
from tests.language.errors.refusals import (
    ABSTRACT,
    DECLARATIONS,
    EXAMPLE,
    check_case,
)
from tests.spec_files import line_in

PROTOCOL = "class P(Protocol):\n    x: bool\n    def init(self) -> None: self.x = False\n    @action\n    def act(self) -> None: pass\n"
RECORD = "@record\nclass R:\n    n: Node\nclass P(Protocol):\n    x: Set[R]\n    def init(self) -> None: self.x = set()\n    @action\n    def act(self) -> None: pass\n"
ENUMERATION = "class R(enum.Enum):\n    A = 1\n    B = 2\nclass P(Protocol):\n    x: Set[R]\n    def init(self) -> None: self.x = set()\n    @action\n    def act(self) -> None: pass\n"
FUNCTION = "def helper(n: Node) -> bool:\n    return True"

MODULES = [
    (
        "«class P(Protocol):\n    x: bool\n",
        "P has no initial state; add a method `def init(self) -> None` that sets every variable",
        PROTOCOL,
    ),
    (
        "«class P(Protocol):\n    x: bool\n\n    def init(self) -> None:\n        self.x = False\n",
        "P has no actions; add a method marked @action",
        PROTOCOL,
    ),
    (
        "«class P(Protocol):\n    def init(self) -> None:\n        pass\n",
        "P has no variables; declare one in the class body: `leader: Option[Node]`",
        PROTOCOL,
    ),
    (
        "class P(Protocol):\n    x: bool\n    y: bool\n\n    def init(self) -> None:\n        self.y = «self.x\n        self.x = False\n\n    @action\n    def act(self) -> None:\n        self.x = True\n",
        "`init` cannot read `self.x`; write the initial value itself",
        {"y = self.x": "y = False"},
    ),
    (
        "class P(Protocol):\n    «x: bool\n\n    def init(self, b: bool) -> None:\n        if b:\n            self.x = False\n\n    @action\n    def act(self) -> None:\n        self.x = True\n",
        "`init` does not set the variable `x`; add `self.x = ...` to it, outside any `if`",
        PROTOCOL,
    ),
    (
        "class P(Protocol):\n    sent: Set[Message]\n\n    def init(self, m: Message) -> None:\n        require(m in «self.sent)\n        self.sent = Set()\n\n    @action\n    def act(self) -> None:\n        self.sent = Set()\n",
        "`init` cannot read `self.sent`; write the initial value itself",
        {"require(m in self.sent)": "pass"},
    ),
    (
        "def f() -> None:\n    class P(Protocol):\n        x: bool\n\n\nf()\n",
        "the class P is inside a function or another class; move it to the top level of the file",
        PROTOCOL,
    ),
    (
        "@record\nclass R:\n    next: Option[«R]\n\n\nclass P(Protocol):\n    x: Set[R]\n",
        "the record `R` contains itself; use an element of a sort to refer to another record",
        RECORD,
    ),
    (
        "@record\n«class R:\n    pass\n\n\nclass P(Protocol):\n    x: Set[R]\n",
        "the record `R` has no fields; add one, or use a bool or an enumeration instead",
        RECORD,
    ),
    (
        "import dataclasses\n\n\n@dataclasses.dataclass\n«class R:\n    n: Node\n\n\nclass P(Protocol):\n    x: Set[R]\n",
        "`R` is a dataclass, not a record; decorate it with @record alone, and give it no base class",
        RECORD,
    ),
    (
        "class E(enum.Enum):\n    A = 1\n    B = 1\n\n\nclass P(Protocol):\n    x: «E\n",
        "two members of the enumeration `E` have the same value; give each member its own",
        ENUMERATION,
    ),
    (
        "class E(enum.Enum):\n    pass\n\n\nclass P(Protocol):\n    x: «E\n",
        "the enumeration `E` has no members; add at least one",
        ENUMERATION,
    ),
]

# Functions of the module that an action of `Example` calls as `helper(n)`.
FUNCTIONS = [
    (
        "«def helper(n: Node) -> bool:\n    return helper(n)",
        "`helper` calls itself; use all(...), any(...), sum(...), min(...) or max(...) instead of recursion",
        "def helper(n: Node) -> bool:\n    return any(k == n for k in Node)",
    ),
    (
        "def helper(*«n: Node) -> bool:\n    return True",
        "the parameter `n` of `helper` uses `*`, `**` or `/`; write n: Set[Node]",
        FUNCTION,
    ),
    (
        "def helper(n: Node) -> bool:\n    return «self.flag",
        "a function outside the class has no `self`; write it as a method of the protocol",
        {
            "require(helper(n))": "require(self.own(n))\n    def own(self, n: Node) -> bool: return self.flag"
        },
    ),
    (
        "«def helper(n: Node):\n    return True",
        "`helper` has no return type; add `-> bool` or another type, or `-> None` if it changes variables",
        FUNCTION,
    ),
    (
        "def helper(n: Option[Node]) -> Node:\n    if n is None:\n        return «n\n    return n",
        "`n` may be None, but a value of type Node is needed here; first check that `n is not None`",
        "def helper(n: Option[Node]) -> bool:\n    return n is not None and group({n})",
    ),
    (
        "def helper(«n) -> bool:\n    return True",
        "the parameter `n` has no type; write n: Node, or another sort, a @record or Quorum[Node]",
        FUNCTION,
    ),
]


def as_module(text):
    return DECLARATIONS + text


def as_function(text):
    return f"{DECLARATIONS}{text}\n\n\n{EXAMPLE}        require(helper(n))\n"


@pytest.mark.parametrize("case", MODULES, ids=[case[0] for case in MODULES])
def test_a_module_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, as_module, *case)


@pytest.mark.parametrize("case", FUNCTIONS, ids=[case[0] for case in FUNCTIONS])
def test_a_function_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, as_function, *case)


def test_the_message_begins_with_a_short_path(
    load_spec: Callable[[str], ModuleType], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    with pytest.raises(SpecError) as caught:
        load_spec(DECLARATIONS + EXAMPLE + "        x = 1.5\n")
    file = Path(caught.value.file)
    assert file.parent == tmp_path
    assert str(caught.value).startswith(
        f"{file.name}:{caught.value.line}:13: `1.5` is not allowed in a spec; "
    )


def test_a_file_of_ionian_is_named_as_in_the_repository(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.chdir(tmp_path)
    assert short_path(ionian.spec.abstract.consensus.__file__) == "spec/abstract/consensus.py"
    assert short_path("/no/folder/of/ours.py") == "/no/folder/of/ours.py"


def test_the_example_itself_is_accepted(load_spec: Callable[[str], ModuleType]) -> None:
    module = load_spec(DECLARATIONS + ABSTRACT + EXAMPLE + "        self.flag = True\n")
    assert [a.name for a in module.Example.ir.actions] == ["act"]


def test_all_errors_are_reported_at_once(load_spec: Callable[[str], ModuleType]) -> None:
    """In the order of their places; a line that depends on a refused one is not read."""
    lines = ["self.flag = 3", "self.votes = n", "x = self.nope", "self.flag = x"]
    good = "\n\n    @invariant\n    def good(self) -> bool:\n        return self.flag == 1\n"
    with pytest.raises(SpecError) as caught:
        load_spec(DECLARATIONS + EXAMPLE + indent("\n".join(lines), " " * 8) + good)
    messages = str(caught.value).split("\nerror: ")
    assert [
        word in message
        for word, message in zip(
            ["`3` is a plain number", "`n` has", "`nope`", "number 1"], messages, strict=True
        )
    ] == [True] * 4
    assert [line_in(message) - caught.value.line for message in messages] == [0, 1, 2, 7]


def test_errors_in_declarations_guards_and_conditions_hide_no_others(
    load_spec: Callable[[str], ModuleType],
) -> None:
    """The lines without a mark fail only because of an earlier one."""
    text = """
        pass
    a: «int
    b: «str
    @action
    def go(self, m: Message) -> None:
        require(m in «self.send)
        require(self.leader is not None and «nope)
        self.votes |= {self.leader}
        x = «1.5
        require(x > self.a)
        if «self.flags:
            self.flag = «3
    def helper(self) -> bool:
        y = «2.5
        return «7
"""
    marked = DECLARATIONS + EXAMPLE + text
    with pytest.raises(SpecError) as caught:
        load_spec(marked.replace("«", ""))
    lines = [line_in(message) for message in str(caught.value).split("\nerror: ")]
    assert lines == [
        number for number, line in enumerate(marked.splitlines(), start=1) if "«" in line
    ]
