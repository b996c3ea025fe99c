"""What Single-Decree Paxos offers to its variants: three machines, and two sizes of quorums."""

from contextlib import suppress
from typing import NamedTuple

from ionian.conformance.mappings.core import Core
from ionian.conformance.mappings.set_syntax import majority_of
from ionian.impl import paxos
from ionian.impl.paxos import messages
from ionian.language import ir
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.flexible_paxos import FlexiblePaxos

TRANSLATED = (paxos.Ballot, paxos.Proposal)
"""A mapping function may use these values of the code, which stand for those of the spec."""


class Kinds(NamedTuple):
    """The kinds of quorum whose sizes are `Config.phase_1_quorum` and `Config.phase_2_quorum`."""

    phase_1: type
    phase_2: type


def kinds_of(spec: ir.ProtocolIR) -> Kinds | None:
    """None if a spec has only the quorums of its sort. Raises SpecError for other kinds.

    `Config` ensures only that the quorums of the two phases intersect. A spec that assumed more
    could be safe although the code is not.
    """
    if not spec.quorum_kinds:
        return None
    first = getattr(spec.action("phase_2a").parameters[-1].domain, "kind", None)
    second = next((each.cls for each in spec.quorum_kinds if each.is_default), None)
    groups = [sorted(id(each.kind) for each in group) for group in spec.meetings]
    are_two = first is not second and {each.cls for each in spec.quorum_kinds} == {first, second}
    if not (first and second and are_two and groups in ([], [sorted(map(id, (first, second)))])):
        problem = "the code has one kind of quorum for each phase, and only these two intersect"
        raise spec.place.error(f"{problem}; extend FlexiblePaxos, and keep its kinds")
    return Kinds(first, second)


def _examples() -> dict[str, object]:
    """Objects of the code, to check the names of fields. A broken constructor is reported later."""
    found: dict[str, object] = {}
    with suppress(Exception):
        config = paxos.Config(1, (1,), (1,), (1,))
        found["Acceptor"] = paxos.Acceptor(config)
        found["Proposer"] = paxos.Proposer(config, lambda _: 0)
        found["Learner"] = paxos.Learner(config)
    return found


def _is_quorum(phase: int) -> str:
    size, group = f"node.config.phase_{phase}_quorum", "node.config.acceptors"
    return f"({majority_of(group)} if {size} is None else len(S & set({group})) >= {size})"


CORE = Core(
    name="paxos",
    tested=Paxos,
    tested_name="paxos",
    proved=FlexiblePaxos,
    proved_name="flexible-paxos",
    nodes=Acceptor,
    messages=messages.Message,
    examples=_examples,
    example="examples/first_ballot/variant.py",
    machines={
        "Acceptor": (messages.Prepare, messages.Accept),
        "Proposer": (messages.Promise, messages.Accepted, messages.Nack),
        "Learner": (messages.Accepted,),
    },
    translated=TRANSLATED,
    proposals="accepts",
    quorum_tests={
        "node.config.is_quorum(S)": f"{_is_quorum(1)} and {_is_quorum(2)}",
        "node.config.is_phase_1_quorum(S)": _is_quorum(1),
        "node.config.is_phase_2_quorum(S)": _is_quorum(2),
    },
    check=kinds_of,
)
