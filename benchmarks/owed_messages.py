"""`python -m benchmarks.owed_messages`: owed messages without sorting or forgetting.

The boxes of the search by rounds get a single round, which has the steps and messages of all terms.
Votes and acknowledgements are owed. Plain boxes, which check the same scope, give the true verdict.
"""

import itertools
from collections.abc import Iterator
from contextlib import suppress

from benchmarks.page import table
from ionian import check
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.round_certificate import Delivery, MessageSet, Plan
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.search.rounds.applicability import structure_of
from ionian.model_check.explore.search.rounds.kernel import explore
from ionian.model_check.explore.search.rounds.sweep import PossibleViolation, Sweep
from ionian.model_check.shared.running.history import unread_history
from ionian.spec.language import Protocol, Scope, SpecError
from ionian.spec.raft import Raft
from ionian.spec.raft_family.any_raft import AnyRaft
from ionian.spec.raft_family.deployed_raft import DeployedRaft

_IF_GRANTED, _ALWAYS = (Delivery.ASSUMED, Delivery.OWED), (Delivery.OWED, Delivery.OWED)
_MESSAGES = (
    MessageSet("append_replies", "term", "follower", flag="success", delivery=_IF_GRANTED),
    MessageSet("append_requests", "term", "leader"),
    MessageSet("vote_replies", "term", "voter", flag="vote_granted", delivery=_IF_GRANTED),
    MessageSet("vote_requests", "term", "candidate", delivery=_ALWAYS),
)


class _OneRound(Boxes):
    def __init__(self, graph: Graph) -> None:
        super().__init__(graph)
        words = (graph.items(self.messages.always(rank)) for rank in self.ranks)
        of_all_ranks = graph.address_of(sorted(set(itertools.chain(*words))))
        self.messages.always = lambda _: of_all_ranks  # type: ignore[assignment]  # needs no cache
        self.ranks = range(1)
        graph.memory.rank_mask = 0  # so every step belongs to this round


def owed_alone(protocol: Protocol) -> str:
    """The number of boxes, and the first invariant that fails in one."""
    unread = unread_history(protocol.ir, *protocol.ir.safety_properties)
    options = Options(cover=True, ignored=unread)
    structure = structure_of(searched(protocol, options), options)
    boxes = _OneRound(Graph(Program(structure, Plan("current_term", _MESSAGES)), explore))
    sweep = Sweep(boxes, Invariants(boxes), joined=("become_leader",))
    alarm = next(sweep.violations(lambda: None), None)
    found = f"alarm for `{next(_failing(boxes.graph, alarm))}`" if alarm else "holds"
    return f"{found}, {sweep.count} boxes"


def _failing(graph: Graph, alarm: PossibleViolation) -> Iterator[str]:
    state = graph.layout.unpack_state(graph.words_of(alarm.state.row))
    for each in graph.structure.invariants:
        with suppress(SpecError):
            if not graph.structure.protocol.holds(each, state):
                yield each.name


def main() -> None:
    """Print the table."""
    rows = []
    for spec, terms in itertools.product((Raft, DeployedRaft, AnyRaft), (1, 2)):
        protocol = spec(Scope(node=3, term=terms, index=1, value=1))
        plain = check(protocol, symmetry=True, boxes=True, rounds=False, rule_evidence=False)
        found = f"{plain.verdict}, {plain.distinct_states:,} boxes"
        rows.append([spec.__name__, str(terms), owed_alone(protocol), found])
    print(table(["spec", "terms", "owed messages alone", "plain boxes"], rows))


if __name__ == "__main__":
    main()
