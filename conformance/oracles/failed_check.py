"""Which check an error of a run belongs to."""

from ionian.conformance.oracles.checker import REFINEMENT
from ionian.conformance.oracles.checks import EVERY_PROTOCOL, Check, safety
from ionian.conformance.oracles.long_wait import SERVICE
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.impl.liveness_oracle.oracle import Stuck

NO_ERRORS = safety(
    "no-errors",
    "A node raises no error while its peers and its caller are correct.",
    of=EVERY_PROTOCOL,
)


def check_of(error: Exception) -> Check:
    """The check that has raised an error. Any other error is the implementation's own."""
    if isinstance(error, Stuck):
        return error.rule if isinstance(error.rule, Check) else SERVICE
    if isinstance(error, RefinementViolation):
        rule = error.reason and error.reason.rule
        return rule if isinstance(rule, Check) else REFINEMENT
    return NO_ERRORS
