"""Certifies that a start never recovers.

That is an invariant of the runs from this start. So the search with covering and the certificate
checker confirm it, as they would any other invariant. Neither uses the depth-first search.
"""

from dataclasses import replace

from ionian.errors import InternalError
from ionian.model_check.explore.certify.checker.checking import Checker
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import NotCompilable, Stopped, Violation
from ionian.model_check.explore.search.covering.certificate import certificate_of_covering
from ionian.model_check.explore.search.covering.search import CoveringSearch
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.search import RecoverySearch
from ionian.model_check.recovery.starts import PackedStarts
from ionian.platforms.time_limit import poll
from ionian.spec.language import State


class _WithoutCPython(CoveringSearch):
    """CPython can neither replay a run of the derived spec, nor explain an error in it."""

    def _violation(self, name: str, link: int) -> Violation:
        return Violation(name, ())

    def interpret(self, states: tuple[State, ...], depth: int) -> None:
        raise Undecided("an expression is undefined in a recovery")


def is_certified(failed: RecoverySearch, start: PackedStarts) -> bool:
    """Whether it is confirmed that a start neither recovers nor leaves the scope of a search.

    False if the certificate is too large. Raises InternalError if the engines disagree.
    """
    protocol = failed.protocol
    first = (failed.state_of(start.row(0)),)
    search = _WithoutCPython(protocol, replace(failed.options, start=first, certify=True))
    outcome = search.run()
    if outcome.stopped:
        raise Stopped(outcome.stopped)
    if outcome.violation is not None or outcome.left_scope:
        raise InternalError("internal error: a start is stuck, but a second search disagrees")
    claim = Claim(protocol, first, protocol.ir.safety_properties)
    try:
        Checker(claim, certificate_of_covering(search)).run(poll=poll)
    except TooLarge, NotCompilable:
        return False
    except Rejected as rejection:
        problem = f"the certificate of a stuck start is rejected: {rejection}"
        raise InternalError(f"internal error: {problem}") from None
    return True
