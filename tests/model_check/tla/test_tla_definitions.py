"""TLC computes a local definition of an exported module once, however often it is used.

A plain `LET` does not ensure this.
"""

import os
import re
from collections import Counter
from textwrap import indent

import pytest

from ionian.model_check.tla import export
from tests.model_check import tlc

SPEC = """
from ionian.spec.language import *
class Node(Ordered):
    "A node."
class P(Protocol):
    default_scope = Scope(node=3)
    done: bool
    s: Set[Node]
    t: Map[Node, Set[Node]]
    def init(self) -> None:
        self.done = False
        self.s = Set()
        self.t = Map({n: Set() for n in Node})
    @eventually
    def ends(self) -> bool:
        return self.done
    @may_end
    def ended(self) -> bool:
        return self.done
"""

COSTLY = "Set({n for n in Node if self.costly_HERE(n) or self.done})"
STEP = (
    "@action\ndef go_HERE(self) -> None:\n    require(not self.done)\n    {}\n"
    "    self.done = True\n"
)
PLACES = {
    "action": STEP.format("x = COSTLY\n    require(USED)"),
    "branch": STEP.format("if len(self.s) == 0:\n        x = COSTLY\n        require(USED)"),
    "loop": STEP.format("for k in Node:\n        x = COSTLY\n        require(USED)"),
    "variable": STEP.format("self.s = COSTLY\n    x = self.s\n    require(USED)"),
    "map": STEP.format(
        "y = Map({k: COSTLY for k in Node})\n"
        "    require(all(USED for x in {y[k] for k in Node}) and all(len(y[k]) > 0 for k in Node))"
    ),
    "guard": STEP.format("require(self.f_HERE())")
    + "def f_HERE(self) -> bool:\n    x = COSTLY\n    return USED\n",
    "value": STEP.format("self.s = self.f_HERE()")
    + "def f_HERE(self) -> Set[Node]:\n    x = COSTLY\n    return x if USED else Set()\n",
    "call": STEP.format("x = self.f_HERE()\n    require(USED)")
    + "def f_HERE(self) -> Set[Node]:\n    return COSTLY\n",
    "argument": STEP.format("require(self.f_HERE(COSTLY))")
    + "def f_HERE(self, x: Set[Node]) -> bool:\n    return USED\n",
    "procedure": STEP.format("self.f_HERE(COSTLY)")
    + "def f_HERE(self, x: Set[Node]) -> None:\n    require(USED)\n",
    "invariant": "@invariant\ndef p_HERE(self) -> bool:\n    x = COSTLY\n    return USED\n",
    "after": "@action_property\ndef p_HERE(self, after: 'P') -> bool:\n"
    "    return len(after.f_HERE()) > 0\n"
    "def f_HERE(self) -> Set[Node]:\n    x = COSTLY\n    return x if USED else Set()\n",
    "step": (
        "@action_property\ndef p_HERE(self, after: 'P') -> bool:\n    x = COSTLY\n    return USED\n"
    ),
}
"""The places where a value gets a name."""


def spec_with(used: str) -> str:
    """A spec that names a costly value in each place, and uses it in the given way."""
    marker = "def costly_HERE(self, n: Node) -> bool:\n    return n >= 0\n"
    texts = [
        (text + marker).replace("COSTLY", COSTLY).replace("HERE", place)
        for place, text in PLACES.items()
    ]
    texts.append(
        "weakly_fair = "
        f"{tuple(f'go_{place}' for place, text in PLACES.items() if '@action' in text.split())}\n"
    )
    return SPEC + indent("".join(texts).replace("USED", used), "    ")


@pytest.mark.skipif(
    tlc.JAR not in os.environ, reason=f"set {tlc.JAR} to the path of tla2tools.jar to run TLC"
)
def test_more_uses_cost_no_more_evaluations(load_spec, monkeypatch):
    def printing(*arguments):
        module, configuration = export(*arguments)
        return re.sub(
            r"\n(costly_\w+)\(n\) == .*", r'\n\1(n) == PrintT("\1")', module
        ), configuration

    def evaluations(used: str) -> Counter[str]:
        status, output = tlc._run(load_spec(spec_with(used)).P(), True, False, [], None, [])
        assert status == 0, output
        return Counter(re.findall(r'"costly_(\w+)"', output))

    monkeypatch.setattr(tlc, "export", printing)
    once = evaluations("len(x) == 3")
    assert set(once) == set(PLACES)
    assert dict(
        evaluations("all(a in x and b in x and len(x) == 3 for a in Node for b in Node)")
    ) == dict(once)


@pytest.mark.parametrize("line", ["x{next} = x{i} | x{i}", "self.t[k] = self.t[k] | self.t[k]"])
def test_a_chain_of_definitions_in_a_loop_stays_short(load_spec, line):
    """Each line uses the value of the line before twice."""
    lines = [
        "for k in Node:",
        "x0 = self.t[k]",
        *(line.format(i=i, next=i + 1) for i in range(12)),
        "self.t[k] |= x12" * line.startswith("x"),
    ]
    module, _ = export(load_spec(SPEC + indent(STEP.format("\n        ".join(lines)), "    ")).P())
    assert module.count("\\cup") <= 2 * len(lines)
