"""Makes real runs along routes through the boxes: to a witness, or to any local state.

A box proves nothing about a witness: it may have unreachable states. Nor does its absence, because
a witness may need an order of steps that a sorted run does not have. `checking/witness_runs.py`
decides which runs to ask for.
"""

import itertools
from collections.abc import Iterator, Sequence
from contextlib import suppress

from ionian.language import ir
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS
from ionian.model_check.explore.certify.checker.rounds.invariants import PartialState
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.search.rounds.runs import Runner
from ionian.model_check.explore.search.rounds.sweep import Visit
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import SpecError, State

ATTEMPTS = 8
_SAMPLES = 150
"""How many states of the boxes are tried in one attempt, for one that looks like a witness."""
_MAX_AUDITED = 40


class WitnessSearch:
    """The attempts are counted and seeded, so their results do not depend on the machine."""

    def __init__(self, runner: Runner, visits: Sequence[Visit], checks: Checks) -> None:
        self.runner, self.graph, self.chance = runner, runner.graph, runner.chance
        self.visits, self.checks = visits, checks

    def runs(self, witness: ir.Property | None) -> Iterator[Trace]:
        """Runs that aim at a witness over one state, or else at random local states."""
        with suppress(Rejected, TooLarge):  # the graph is unusable then, but the boxes are complete
            for number in range(ATTEMPTS):
                # The early rounds have smaller sets and shorter runs.
                last_rank = self.visits[0].rank + 2 + number
                visits = [visit for visit in self.visits if visit.rank <= last_rank]
                aim = self._aim_at(witness, visits) if witness else self._any_aim(visits)
                if aim and (stages := self.runner.routes.route(*aim, self.chance)):
                    yield self.runner.replayed(self.runner.attempt(stages)[0])

    def sample(self) -> Iterator[State]:
        """Reachable states, for the audit."""
        shuffled = (self.chance.sample(run.states, len(run.states)) for run in self.runs(None))
        return itertools.islice(itertools.chain.from_iterable(shuffled), _MAX_AUDITED)

    def _any_aim(self, visits: Sequence[Visit]) -> tuple[Visit, PartialState]:
        """What one node keeps of a random local state."""
        visit, mask = self.chance.choice(visits), self.runner.boxes.kept_mask
        node = self.chance.randrange(self.graph.nodes)
        return visit, PartialState(mask, {node: self._any_local(visit, node) & mask})

    def _aim_at(
        self, witness: ir.Property, visits: Sequence[Visit]
    ) -> tuple[Visit, PartialState] | None:
        """A state of a box that satisfies a witness, with only the nodes that matter for it."""
        graph = self.graph
        mask = graph.mask_of(ir.reads(witness.body) & graph.structure.local, 0)
        for _ in range(_SAMPLES):
            visit = self.chance.choice(visits)
            rows = {node: self._any_local(visit, node) for node in range(graph.nodes)}
            if self._holds(witness, visit, rows):
                for node in range(graph.nodes):
                    fewer = {other: row for other, row in rows.items() if other != node}
                    rows = fewer if self._holds(witness, visit, fewer) else rows
                return visit, PartialState(mask, {node: row & mask for node, row in rows.items()})
        return None

    def _any_local(self, visit: Visit, node: int) -> int:
        members = self.graph.array(visit.box.sets[node].members)
        return self.graph.number(members.item(self.chance.randrange(len(members))) >> ADDRESS_BITS)

    def _holds(self, witness: ir.Property, visit: Visit, rows: dict[int, int]) -> bool:
        """In a state without messages, in which the other nodes are as at first."""
        graph, first = self.graph, self.graph.initial & self.graph.local_mask
        row = graph.joined(visit.box.shared, (rows.get(n, first) for n in range(graph.nodes)))
        with suppress(SpecError):  # the state may be unreachable
            return self.checks.holds(witness, graph.layout.unpack_state(graph.words_of(row)))
        return False
