"""Random steps of a spec under CPython that belong to a given round."""

import dataclasses
import random
from collections.abc import Iterator
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.errors import HistoryOverflow
from ionian.language.types import elements_of
from ionian.model_check.explore.certify.cross_check.contents import Contents, owner_of
from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.common.cost import Costs
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.spec.language import Ordered, Protocol, Sort, SpecError, State, Step

_WORK_PER_CHOICE = 2
_WORK_PER_VARIABLE = 2
NODES_PER_WORK = 10
"""CPython evaluates about this many nodes of the IR in a unit of work."""


@dataclass(frozen=True)
class Round:
    """A round of the certificate. The first one has no `previous_rank`."""

    number: int
    rank: Ordered
    previous_rank: Ordered | None


@dataclass(frozen=True)
class Move:
    """A step that changes something, and the state after it."""

    step: Step
    after: State
    node: Sort | None
    """The node that changes in the boxes, if there is one."""
    changes_shared: bool


def rounds_of(contents: Contents, initial: State) -> list[Round]:
    """A round for each rank from the initial one on."""
    protocol, name = contents.layout.protocol, contents.certificate.plan.rank
    ranks = elements_of(protocol.ir.variable(name).value_type, protocol.context.sizes)
    ranks = ranks[ranks.index(initial[name][contents.nodes[0]]) :]
    return [Round(k, rank, ranks[k - 1] if k else None) for k, rank in enumerate(ranks)]


class Steps:
    """Tries the actions of a protocol.

    With `may_be_undefined`, it has updates of history that the verdict does not claim to evaluate.
    """

    def __init__(
        self, protocol: Protocol, contents: Contents, chance: random.Random, may_be_undefined: bool
    ) -> None:
        self.protocol, self.contents, self.chance = protocol, contents, chance
        self._may_be_undefined = may_be_undefined
        costs, spec = Costs(protocol), protocol.ir
        least = _WORK_PER_VARIABLE * len(spec.variables)
        self._work = {a.name: least + costs.of_attempt(a) / NODES_PER_WORK for a in spec.actions}

    def choices(self, state: State, action: ir.Action) -> list[Step]:
        """The steps of an action, enabled or not, in a random order."""
        with guarded(self.protocol, f"a parameter of `{action.name}`", state):
            steps = self.protocol.choices(action, state)
        self.contents.effort.spend(_WORK_PER_CHOICE * (5 + len(steps)))
        self.chance.shuffle(steps)
        return steps

    def move(self, now: Round, state: State, step: Step) -> Move | None:
        """None unless a step changes something, and belongs to a round. No node may be ahead."""
        self.contents.effort.spend(self._work[step.action])
        after = self._after(state, step)
        if after is None or after == state:
            return None
        move = self._move(state, step, after)
        return move if self._belongs_to(now, move) else None

    def _after(self, state: State, step: Step) -> State | None:
        try:
            after = outcome(self.protocol, state, step)
        except HistoryOverflow:  # it has no key for this step, so no run can go on
            return None
        except SpecError as error:
            if self._may_be_undefined:
                return None
            raise AuditError.at(state, f"`{step}` is undefined in a state of a box") from error
        return after if isinstance(after, State) else None

    def _move(self, state: State, step: Step, after: State) -> Move:
        contents = self.contents
        changed = [x for x in contents.local if state[x] != after[x] and x not in contents.hidden]
        nodes = {owner_of(key) for x in changed for key, _, _ in state[x].changes(after[x])}
        if len(nodes) > 1:
            raise AuditError.at(state, f"`{step}` changes several nodes, which rounds rule out")
        changes_shared = any(state[name] != after[name] for name in contents.shared)
        return Move(step, after, next(iter(nodes), None), changes_shared)

    def _belongs_to(self, now: Round, move: Move) -> bool:
        ranks = move.after[self.contents.certificate.plan.rank]
        if move.node is not None:
            return bool(ranks[move.node] == now.rank)
        if not move.changes_shared:
            return True  # no box shows what it hides, or what it sends for an earlier round
        # Nothing shows which node has taken the step, but the arguments name it.
        arguments = tuple(value for _, value in move.step.arguments)
        return all(ranks[node] == now.rank for node in self._nodes_in(arguments))

    def _nodes_in(self, value: object) -> Iterator[Sort]:
        """The nodes in a value and in its fields."""
        if isinstance(value, Sort) and value in self.contents.nodes:
            yield value
        elif isinstance(value, tuple):
            for part in value:
                yield from self._nodes_in(part)
        elif dataclasses.is_dataclass(value):
            for field in dataclasses.fields(value):
                yield from self._nodes_in(getattr(value, field.name))
