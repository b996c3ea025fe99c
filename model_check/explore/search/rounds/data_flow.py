"""Guesses from the form of a spec where the contents of its messages end up.

A wrong guess can cause a false violation or more boxes, but no wrong verdict.
"""

from collections.abc import Collection, Iterator

from ionian.language import ir
from ionian.language.types import SetType
from ionian.model_check.explore.certify.checker.rounds.structure import NodeAction, Structure
from ionian.model_check.explore.common.round_certificate import Decision, Plan


def filled_by(action: ir.Action, spec: ir.ProtocolIR) -> set[str]:
    """The variables that an action may give another value than their initial one."""
    initial = {
        (each.variable, each.value.value)
        for each in spec.init.body
        if isinstance(each, ir.Store) and isinstance(each.value, ir.MapComprehension)
    }
    return {
        each.variable
        for each in ir.walk(action)
        if isinstance(each, ir.Insert | ir.Remove)
        or (isinstance(each, ir.Store) and (each.variable, each.value) not in initial)
    }


def is_counter(spec: ir.ProtocolIR, name: str) -> bool:
    """Whether some action adds to the value of a variable."""
    return any(name in ir.reads(x) for x in ir.walk_once(spec.actions) if ir.is_sum(x))


def counts(action: ir.Action) -> bool:
    """Whether an action looks at a group of values as a whole, as in a test for a quorum."""
    for each in ir.walk(action):
        match each:
            case ir.IsQuorum() | ir.IsMajority() | ir.Total() | ir.Quantifier():
                return True
            case ir.Size(of=value) | ir.Compare(left=value) if isinstance(value.type, SetType):
                return True
    return False


def is_tally(structure: Structure, name: str) -> bool:
    """Whether a local variable has something for each peer."""
    variable, node = structure.protocol.ir.variable(name), structure.node
    return variable.value_type == SetType(node) or node in variable.keys[1:]


def tallies(structure: Structure, messages: Collection[str]) -> set[str]:
    """The local variables in which the receipts from some sets are collected."""
    filled = (filled_by(x.action, structure.protocol.ir) for x in _receivers(structure, messages))
    return {x for x in structure.local & set[str]().union(*filled) if is_tally(structure, x)}


def decisions(structure: Structure, rank: str, owed: Collection[str]) -> Iterator[Decision]:
    """The actions that count owed messages, but record nothing. Only an exit pays for these."""
    spec, collected = structure.protocol.ir, tallies(structure, owed)
    for each in structure.actions:
        filled = filled_by(each.action, spec) & structure.local
        # A debt does not outlast its round.
        begins_round = rank in filled and not each.receipt
        if each.shared or begins_round or not ir.reads(each.action) & collected:
            continue
        if counts(each.action) and (changed := filled - collected - {rank}):
            yield Decision(each.action.name, frozenset(changed))


def has_unpaid_effect(structure: Structure, plan: Plan, messages: str) -> bool:
    """Whether an owed message that nobody has sent could show, without an exit that pays for it.

    An invariant may see its effect at once. The next round sees what is kept, but no debts.
    """
    spec, collected = structure.protocol.ir, tallies(structure, [messages])
    kept = structure.local - plan.forgotten
    if any(ir.reads(x.action) & collected and counts(x.action) for x in structure.actions):
        return False
    checked = ir.reads(*(each.body for each in structure.invariants))
    sent = (x for x in ir.walk_once(spec.actions) if isinstance(x, ir.Insert))
    carried = ir.reads(*(x.element for x in sent if x.variable in structure.messages))
    for each in _receivers(structure, [messages]):
        # An answer passes the debt on to whoever receives it.
        passes_on = each.shared or ir.written(each.action) & structure.messages
        shown = kept & (checked | carried) if passes_on else checked | kept & carried
        if filled_by(each.action, spec) & shown - {plan.rank}:
            return True
    return False


def _receivers(structure: Structure, messages: Collection[str]) -> Iterator[NodeAction]:
    return (each for each in structure.actions if each.receives in messages)
