"""The prover agrees with the explorer on loops over maps with two keys, and on guards in `init`."""

from collections.abc import Callable
from types import ModuleType

import pytest

from ionian import check
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.spec.language import Protocol

LINKS = """
from ionian.spec.language import *

class Node(Sort):
    pass

class Links(Protocol):
    default_scope = Scope(node=2)
    order = (Node,)
    linked: Map[tuple[Node, Node], bool]
    via: Map[tuple[Node, Node], Set[Node]]

    def init(self, x: Node, y: Node) -> None:
        require(GUARD)
        self.linked = Map({(n, p): n == x and p == y for n in Node for p in Node})
        self.via = Map({(n, p): Set() for n in Node for p in Node})

    def link(self, p: Node, q: Node) -> None:
        self.linked[p, q] = True

    @action
    def link_all(self, n: Node) -> None:
        for p in Node:
            BODY

    @invariant
    def only_to_itself(self) -> bool:
        return all(n == p for n in Node for p in Node if self.linked[n, p])
"""


def open_actions(protocol: type[Protocol]) -> list[str]:
    prover = Prover(protocol, frozenset(), Limits())
    return [o.action for o in obligations_of(protocol) if not prover.discharge(o).discharged]


@pytest.mark.parametrize(
    ("guard", "body", "expected"),
    [
        ("x == y", "self.link(p, p)", []),
        ("x != y", "self.link(p, p)", ["init"]),
        ("x == y", "self.link(n, p)", ["link_all"]),  # the procedure has another `p`
        ("x == y", "self.linked[n, p] = True; self.linked[p, p] = True", ["link_all"]),
        ("x == y", "self.linked[p, p] = True; self.linked[n, p] = True", ["link_all"]),
    ],
)
def test_exactly_the_true_invariants_are_proved(
    load_spec: Callable[[str], ModuleType], guard: str, body: str, expected: list[str]
) -> None:
    links = load_spec(LINKS.replace("GUARD", guard).replace("BODY", body)).Links
    assert check(links(), engine="interpreter").verdict == ("violated" if expected else "holds")
    assert open_actions(links) == expected


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("self.via[n, p] |= {n}; self.via[p, n] |= {n}", []),
        ("self.via[n, n] |= {p}", ["link_all"]),
        ("require(p == n); self.via[n, n] |= {p}", []),
        ("self.via[n, n] -= {p}", []),
        ("for q in self.via[n, n] & {n}: self.linked[p, q] = True", []),
    ],
)
def test_several_iterations_may_change_one_set(load_spec, body, expected):
    text = LINKS.replace("GUARD", "True").replace("BODY", body).partition("return all")[0]
    links = load_spec(f"{text}return all(self.via[n, n] <= {{n}} for n in Node)").Links
    verdict = check(links(), engine="interpreter", deadlock=False).verdict
    assert (verdict == "violated") == bool(expected)
    assert open_actions(links) == expected
