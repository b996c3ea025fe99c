"""Guesses which sets of messages and which variables a plan can hide without a false violation."""

from ionian.language import ir
from ionian.language.scope_bounds.flow import Change
from ionian.model_check.explore.certify.checker.rounds.guards import with_receipt
from ionian.model_check.explore.certify.checker.rounds.structure import Structure
from ionian.model_check.explore.search.rounds.data_flow import filled_by, is_tally


def irregular_sets(spec: ir.ProtocolIR, messages: frozenset[str], rank: str) -> frozenset[str]:
    """The sets that lose messages, get some without a rank, or are counted before a round begins.

    A set that is counted within a round stays: that quorum is likely to keep the spec safe.
    """
    found: set[str] = set()
    for action in (with_receipt(each, messages) for each in spec.actions):
        found |= {x.variable for x in ir.walk(action) if isinstance(x, ir.Store | ir.Remove)}
        if rank in ir.written(action):
            found |= ir.reads(*action.body)
        elif rank not in ir.reads(action):
            found |= ir.written(action)
    return messages & found


def variables_to_hide(structure: Structure, rank: str) -> frozenset[str]:
    """The local variables that only say when a round may begin, such as a node's pre-votes.

    With hidden messages, these take nearly any value anyway, and would multiply the local states.
    """
    spec, sets = structure.protocol.ir, structure.hidden & structure.messages
    exact = (each.action for each in structure.actions if not each.original)
    filled_exactly = set[str]().union(*(filled_by(action, spec) for action in exact))
    unobserved = (structure.local & ir.reads(*spec.actions)) - structure.observed - {rank}
    names = {x for x in unobserved if x not in filled_exactly or is_tally(structure, x)}
    while needed := names & _needed(structure, rank, sets | names):
        names -= needed
    return frozenset(names)


def _needed(structure: Structure, rank: str, hidden: frozenset[str]) -> set[str]:
    """The variables that decide more than whether a round begins, or a hidden message counts."""
    needed: set[str] = set()
    for action in structure.protocol.ir.actions:
        received, written = ir.reads(action) & structure.messages, ir.written(action)
        begins_round = rank in written and not received
        if not (begins_round or received & hidden or written <= hidden):
            needed |= ir.reads(action)
        changes = (x for x in ir.walk(action) if isinstance(x, Change))
        needed |= ir.reads(*(x for x in changes if x.variable not in hidden))
    return needed
