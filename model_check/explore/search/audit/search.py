"""The parts of the audit that follow a search of any engine."""

from collections.abc import Iterable

from ionian.model_check.explore.common.contract import AuditError, Options, Outcome
from ionian.model_check.explore.common.stages import StepsAgree
from ionian.model_check.explore.search.audit.reductions import audit_messages, audit_symmetry
from ionian.model_check.explore.search.audit.reference import Reference, weight
from ionian.model_check.explore.search.audit.sample import Budget
from ionian.spec.language import Protocol, State

_STEPS_PER_BOX = 200
"""For the budget: a box takes about as long as this many steps of a search over states."""
_SHARE_FOR_ROUNDS = 5
"""A search by rounds takes seconds in any case, and its states have many nodes and messages."""


def audit_search(
    protocol: Protocol,
    options: Options,
    outcome: Outcome,
    picks: Iterable[State] = (),
    steps_agree: StepsAgree | None = None,
) -> None:
    """Audit the checker's code if it has accepted a certificate, and otherwise the reductions.

    `picks` are states of the search, unless the engine has left its own sample in the outcome.
    """
    steps = outcome.generated_states
    if steps_agree or not outcome.sample:
        audit_sample(protocol, options, outcome, outcome.sample or picks, steps_agree)
    if steps_agree:
        return
    reference = Reference(protocol, options, Budget(steps, share=0.3))
    if options.symmetry:
        audit_symmetry(reference, outcome.sample)
    if options.eager:
        # The states of the sample have lost their dead messages, the initial states have not.
        first = options.start or protocol.initial_states()
        reference.budget = Budget(steps, share=0.7)
        audit_messages(reference, [*first[:1], *outcome.sample, *first[1:]])


def audit_sample(
    protocol: Protocol,
    options: Options,
    outcome: Outcome,
    states: Iterable[State],
    steps_agree: StepsAgree | None = None,
) -> None:
    """Repeat the properties and the steps of some states, until the budget ends."""
    steps = outcome.generated_states * (_STEPS_PER_BOX if outcome.boxes else 1)
    share = _SHARE_FOR_ROUNDS if outcome.rounds else 1
    reference = Reference(protocol, options, Budget(steps, share))
    audited: dict[State, None] = {}
    for state in states:
        reference.budget.spend(100 + 4 * weight(state))
        if state not in audited:
            audited[state] = None
            reference.demand_properties(state, "a state of the search")
            successors = set(reference.steps(state).enabled.values())
            reference.budget.spend(6 * weight(state) * len(successors))
            if steps_agree and not steps_agree(state, successors):
                raise AuditError.at(state, "compiled code and CPython take different steps")
        if reference.budget.spent:
            break
    outcome.sample = outcome.sample or list(audited)
