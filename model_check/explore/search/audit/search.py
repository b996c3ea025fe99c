"""The parts of the audit that follow a search of any engine."""

from __future__ import annotations

from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.search.audit.reductions import audit_messages, audit_symmetry
from ionian.model_check.explore.search.audit.reference import Reference
from ionian.model_check.explore.search.audit.sample import Budget
from ionian.spec.language import Protocol


def audit_search(protocol: Protocol, options: Options, outcome: Outcome) -> None:
    """Audit the reductions, on the sample that the engine has left."""
    steps = outcome.generated_states
    reference = Reference(protocol, options, Budget(steps, share=0.3))
    if options.symmetry:
        audit_symmetry(reference, outcome.sample)
    if options.eager:
        # The states of the sample have lost their dead messages, the first states have not.
        first = options.start or protocol.initial_states()
        reference.budget = Budget(steps, share=0.7)
        audit_messages(reference, [*first[:1], *outcome.sample, *first[1:]])
