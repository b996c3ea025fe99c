"""A helper with `continue` and `return` is accepted, and its IR gives the value of its text."""

import random
from textwrap import indent

import pytest

from ionian.language.rewriting.conversions import written_code
from ionian.model_check.explore.common.contract import Options
from tests.model_check.explore.native.differential import compare
from tests.seeds import shifted

SPEC = """
from ionian import *
class Node(Sort): pass
class P(Protocol):
    default_scope = Scope(node=2)
    a: Set[Node]
    b: Set[Node]
    result: bool
    def init(self, a: Set[Node], b: Set[Node]) -> None: self.a, self.b, self.result = a, b, False
    @action
    def ask(self, n: Node) -> None: self.result = self.search(n)
    def search(self, n: Node) -> bool:
"""


def random_block(chance, nodes, depth, exits):
    """Some lines of which none is dead, and whether a run may get past them."""
    lines = []
    for _ in range(chance.randint(1, 2) if depth else 0):
        if len(nodes) < 3 and chance.random() < 0.4:
            name, found = (
                f"k{len(nodes)}",
                exits[0] if "continue" in exits else chance.choice(exits),
            )
            body, _ = random_block(chance, [*nodes, name], depth - 1, [found, "continue"])
            lines += [f"for {name} in Node:", f" if {name} == n and not self.a: {found}"]
            lines.append(indent(body, " "))
            continue
        (then, passes), (otherwise, also) = (
            random_block(chance, nodes, depth - 1, exits) for _ in range(2)
        )
        lines += [f"if {chance.choice(nodes)} in self.{chance.choice('ab')}:", indent(then, " ")]
        if chance.random() < 0.4:
            lines += ["else:", indent(otherwise, " ")]
            if not passes and not also:
                return "\n".join(lines), False
    last = chance.choice([*exits, "pass"])
    return "\n".join([*lines, last]), last == "pass"


@pytest.mark.parametrize(
    "seeds",
    [
        pytest.param(range(15), marks=pytest.mark.slow),
        pytest.param(range(15, 400), marks=pytest.mark.long),
    ],
)
def test_no_live_line_is_called_dead(seeds, load_spec, monkeypatch):
    seeds = shifted(seeds)
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    for chance in map(random.Random, seeds):
        body, passes = random_block(chance, ["n"], 3, ["return True", "return False"])
        text = SPEC + indent(body + "\nreturn n in self.b" * passes, " " * 8)
        spec = load_spec(text).P
        assert spec.search.__code__ is written_code(spec.search)
        compare(spec(), Options(properties=(), deadlock=False))
