"""Channels, constants of the scope and rings mean what their names say.

Random protocols compare the engines on them.
"""

import itertools

import pytest

from ionian import Scope, ScopeError, SpecError, check
from ionian.cli.main import run
from ionian.model_check.prove.encoding.unsupported import refuse_what_needs_a_scope

LINK = """
from ionian.spec.language import *
class Node(Sort):
    "A node."
class Number(Ordered, zero=True):
    "What is sent."
class Index(Position):
    "A position."
class Link(Protocol):
    default_scope = Scope(node=1, number=3, index=3, channel_slot=4, k=3)
    k: Constant
    "How many numbers are sent."
    net: TYPE
    sent: Number
    got: Seq[Index, Number]
    def init(self) -> None:
        self.sent = Number(0)
        self.got = Seq.empty(Index)
    @action
    def send(self, n: Node) -> None:
        require(self.sent < Number(self.k))
        self.sent += 1
        self.net.send(n, self.sent)
    @action
    def receive(self, n: Node) -> None:
        m = self.net.receive(n)
        self.got = self.got.append(m)
"""
FAULTS = ("Lossy", "Duplicating", "Reordering")


def link(*faults: str) -> str:
    return LINK.replace(
        "TYPE",
        "".join(f"{fault}[" for fault in faults) + "Channels[Node, Number]" + "]" * len(faults),
    )


def may_arrive(got: tuple[int, ...], faults: tuple[str, ...]) -> bool:
    """Whether a receiver of 1, 2, 3 can have got these numbers so far."""
    repeated, unordered, skipped = (
        len(set(got)) < len(got),
        sorted(got) != list(got),
        len(set(got)) < max(got, default=0),
    )
    return (not repeated or "Duplicating" in faults) and (
        "Reordering" in faults or (not unordered and (not skipped or "Lossy" in faults))
    )


@pytest.mark.parametrize(
    "faults", [some for n in range(4) for some in itertools.combinations(FAULTS, n)], ids=str
)
def test_exactly_the_chosen_faults_happen(load_spec, faults):
    protocol = load_spec(link(*faults)).Link()
    seen = new = set(protocol.initial_states())
    while (
        new := {
            after for state in new if len(state.got) < 3 for _, after in protocol.successors(state)
        }
        - seen
    ):
        seen = seen | new
    assert {tuple(state.got) for state in seen} == {
        got
        for n in range(4)
        for got in itertools.product((1, 2, 3), repeat=n)
        if may_arrive(got, faults)
    }


def test_a_variant_chooses_other_faults(load_spec):
    module = load_spec(
        link("Lossy")
        + "class Other(Link, variant=True):\n    net: Reordering[Channels[Node, Number]]\n"
    )
    assert [[a.name for a in cls.ir.actions][2:] for cls in (module.Link, module.Other)] == [
        ["lose_net"],
        ["reorder_net"],
    ]


def test_duplicates_do_not_hide_a_deadlock(load_spec):
    protocol = load_spec(link("Duplicating") + "        require(m == 0)\n").Link()
    assert check(protocol, engine="interpreter").property == "deadlock"


@pytest.mark.parametrize(
    ("sizes", "message"),
    [
        (
            {"channel_slot": 1},
            "reordering in `net` needs room for two messages in a channel; "
            "write channel_slot=2 or more",
        ),
        ({"k": 4}, r"Number\(4\) is outside the scope; write number=4 or more"),
        ({"k": -1}, "at least 0, got -1"),
        ({"node": 0}, "at least 1, got 0"),
    ],
)
def test_a_scope_that_does_not_fit_is_refused(load_spec, sizes, message):
    cls = load_spec(link("Reordering")).Link
    with pytest.raises(ScopeError, match=message):
        cls(cls.default_scope.replace(**sizes))


@pytest.mark.parametrize("k", [0, 1])
def test_the_command_sets_a_constant_and_shows_the_messages(tmp_path, capsys, k):
    (tmp_path / "link.py").write_text(link(*FAULTS))
    assert run(["check", str(tmp_path / "link.py"), "--k", str(k), "--engine", "interpreter"]) == 1
    printed = " ".join(capsys.readouterr().out.split())
    assert "receive(n=n1) needs a message in self.net[n1]" in printed
    assert ("net[n1]: + 1" in printed, "net[n1]: - 1" in printed) == (k == 1, k == 1)


RING = """
from ionian.spec.language import *
class Node(Ordered):
    "A node."
class Ring(Protocol):
    k: Constant
    at: Node
    def init(self) -> None:
        self.at = Node(0)
    @action
    def go(self) -> None:
        self.at = {}
"""


@pytest.mark.parametrize(
    ("function", "way"), [("next_in_ring", [1, 2, 0]), ("previous_in_ring", [2, 1, 0])]
)
def test_a_ring_is_closed(load_spec, function, way):
    protocol = load_spec(RING.format(f"{function}(self.at)")).Ring(Scope(node=3, k=0))
    (state,) = protocol.initial_states()
    for node in way:
        ((_, state),) = protocol.successors(state)
        assert state.at == node


@pytest.mark.parametrize(
    ("text", "name"),
    [
        (link(), "`Channels`"),
        (
            RING.format("Node(0) + (int(self.at) + 2) % len(Node)"),
            "a ring with other steps than `next_in_ring` and `previous_in_ring`",
        ),
        (RING.format("Node(self.k)"), "a constant of the scope"),
    ],
)
def test_a_proof_refuses_them_by_name(load_spec, text, name):
    with pytest.raises(SpecError, match=f"`prove` cannot translate {name} for"):
        refuse_what_needs_a_scope(load_spec(text.replace("Link", "Ring")).Ring.ir)
