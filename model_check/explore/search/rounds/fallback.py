"""Tells the user why a large search does not go round by round, and what to do instead."""

from dataclasses import replace

from ionian.language.unedited import is_unedited
from ionian.model_check.explore.certify.checker.rounds.fixes import Fix
from ionian.model_check.explore.certify.checker.rounds.structure import Unmet
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.scope_lists import ScopeList, quick_scopes
from ionian.model_check.shared.loading.conditions import claims_of
from ionian.model_check.shared.running.trace import Origin
from ionian.platforms.progress import announce
from ionian.platforms.shell import joined
from ionian.spec.language import Protocol

SMALLER_SCOPE = "check a smaller scope"
"""The advice if no edit is known to help."""


def fix_for(reason: Exception, protocol: Protocol, otherwise: str = "") -> str:
    """What to write instead, if an edit is known to help. Empty if the user has written nothing."""
    if is_unedited(protocol.ir.place.file) and not claims_of(type(protocol)):
        return ""
    if not isinstance(reason, Unmet) or not reason.fix:
        return otherwise
    if reason.fix is not Fix.GUARD:
        return reason.fix.value
    # Any edit that makes the boxes coarser can put an undefined case into any line.
    if is_unedited(reason.place.file):
        return f"{SMALLER_SCOPE}; that line is unedited, and the cause is unknown"
    return f"{reason.fix}; if you have not changed that line, the cause is unknown"


def fix_after_alarm(reason: Exception, protocol: Protocol) -> str:
    """An alarm without a run is often real. Then no edit that suits the rounds would help."""
    first = f"{SMALLER_SCOPE} first, because the violation may be real"
    fix = fix_for(reason, protocol)
    if fix == Fix.CHECK_APART:
        fix = "name the other properties with --property"
    return f"{first}; if none is found, {fix}" if fix else first


def warn(reason: str, fix: str, protocol: Protocol, options: Options) -> None:
    """Warn at once, since plain boxes may never finish where the rounds take seconds."""
    found = f"the search cannot go round by round, so it may take far longer: {reason}"
    # These commands would drop a mapping, or a condition from the command line.
    asks_more = options.refinement or claims_of(type(protocol))
    commands = [] if asks_more else _commands_without_rounds(protocol)
    announce("\n".join([f"{found}. Instead, {fix}.", *commands]))


def _commands_without_rounds(protocol: Protocol) -> list[str]:
    """An edit may make any scope large. Only random runs are bounded, so they come too."""
    spec = type(protocol)
    origin = Origin.of(protocol)
    includes = ScopeList(spec, ()).includes
    within = (scope for scope in quick_scopes(spec) if includes(protocol.scope, scope))
    smaller = [scope for scope in within if scope != protocol.scope]
    commands = []
    if smaller:
        # A list ends with its largest scopes. A system of quorums is for one number of nodes.
        quick = replace(origin, scope=smaller[-1], quorums=())
        commands.append(f"needs no rounds: ionian check {joined(quick.arguments())}")
    commands.append(f"samples runs: ionian simulate {joined(origin.arguments())}")
    return commands
