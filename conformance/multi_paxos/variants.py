"""What Multi-Paxos offers to its variants. Its code has no proof, so only the tests read them."""

from contextlib import suppress

from ionian.conformance.mappings.core import Core
from ionian.conformance.mappings.set_syntax import majority_of
from ionian.conformance.paxos.variants import TRANSLATED
from ionian.impl import multi_paxos
from ionian.impl.multi_paxos import messages
from ionian.language import ir
from ionian.spec.abstract.voting import Acceptor
from ionian.spec.paxos_family.multi_paxos import MultiPaxos


def _examples() -> dict[str, object]:
    """A node, to check the names of fields. A broken constructor is reported later."""
    with suppress(Exception):
        return {"node": multi_paxos.Node(multi_paxos.Config(1, (1, 2, 3)), lambda _: 0)}
    return {}


def _refuse_kinds(spec: ir.ProtocolIR) -> None:
    for kind in spec.quorum_kinds:
        problem = f"the code has one quorum system for both phases, and none for `{kind.name}`"
        raise spec.place.error(f"{problem}; use Quorum[Acceptor]")


CORE = Core(
    name="multi_paxos",
    tested=MultiPaxos,
    tested_name="multi-paxos",
    proved=MultiPaxos,
    proved_name="multi-paxos",
    nodes=Acceptor,
    messages=messages.Message,
    examples=_examples,
    example="examples/first_ballot/variant.py",
    reserved_actions={a.name for a in MultiPaxos.ir.actions if not a.name.startswith("phase_")},
    translated=TRANSLATED,
    proposals="accepts",
    quorum_tests={"node.config.is_quorum(S)": majority_of("node.config.members")},
    check=_refuse_kinds,
)
