"""A function of the language that a spec has not imported is reported as that."""

import pytest

from ionian import SpecError

SPEC = """
from ionian import Protocol, Set, Sort, action, require

class Node(Sort): ...

class Example(Protocol):
    up: Set[Node]

    def init(self) -> None:
        self.up = Set()

    @action
    def go(self) -> None:
        require(GUARD)
"""
GUARDS = {
    "is_quorum": "is_quorum(self.up, Node)",
    "in_force": 'in_force("a rule")',
    "quorums": "any(q <= self.up for q in quorums(Node))",
}


@pytest.mark.parametrize("name", GUARDS)
def test_the_error_gives_an_import_that_works(load_spec, name):
    text, line = SPEC.replace("GUARD", GUARDS[name]), f"from ionian import {name}"
    with pytest.raises(SpecError, match=f"`{name}` is not imported; write: {line}"):
        load_spec(text).Example.ir  # noqa: B018  # it parses the class
    assert load_spec(line + text).Example.ir.actions
