"""Decides whether the search by rounds applies, and whether plain boxes go before it."""

import math
from contextlib import suppress
from dataclasses import replace

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.explore.common.effort import BOX, SECOND, SideTask, Turns, until_turn
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.scope_lists import (
    ScopeList,
    is_known_slow,
    quick_scopes,
    small_scope_of,
)
from ionian.model_check.explore.common.stages import Entry, Skipped
from ionian.model_check.explore.prepare.stage import Prepared, evaluated
from ionian.model_check.shared.running.history import unread_history
from ionian.platforms.time_limit import in_time
from ionian.spec.language import Protocol

_FEW_BOXES = 50_000
"""So many plain boxes and their certificate take about as long as the least search by rounds."""
_MANY_OF_ROUNDS, _MANY_BOXES = 50_000, 1_000_000
"""If the rounds need more than the first number, plain boxes get another chance."""


def with_all_invariants(prepared: Prepared, options: Options) -> Options:
    """The conditions of rounds may need invariants that were not requested, and their history."""
    spec = prepared.protocol.ir
    needed = (*spec.of_kind("invariant"), *evaluated(prepared.protocol, options))
    return replace(options, ignored=unread_history(spec, *needed))


def why_no_rounds(prepared: Prepared, entry: Entry) -> Skipped | None:
    """What rules out rounds, as far as the options and the form of the spec tell."""
    options, request = entry.options, prepared.request
    if options.engine != "native" or (not prepared.options.rounds and _is_small(prepared.protocol)):
        return Skipped("")
    reasons = (
        (not options.symmetry, "they need symmetry"),
        (options.save or request.on, "a saved or distributed search cannot use them"),
        (options.start, "they begin in the initial state"),
        (options.constraints, "a constraint may hold in only part of a box"),
    )
    if reason := next((reason for applies, reason in reasons if applies), ""):
        return Skipped(reason)
    from ionian.model_check.explore.search.rounds import applicability, fallback  # noqa: PLC0415  # a small check need not wait for them

    try:
        _refuse_proved_properties(prepared)
        structure = applicability.structure_of(entry.protocol(), options)
        # A plan is then unlikely, and plain boxes that gave way in vain would begin again.
        is_mostly_hidden = 2 * len(structure.hidden) > len(structure.messages)
        # With chosen properties, the search may find a plan that leaves the others out.
        if is_mostly_hidden and not prepared.options.rounds and options.properties is None:
            from ionian.model_check.explore.search.rounds.planning import plan_for  # noqa: PLC0415  # it loads Z3

            with suppress(TooLarge, NotCompilable):  # the search itself reports these
                in_time(options.max_time, lambda: plan_for(structure))
    except Rejected as unmet:
        # Most specs are not meant for rounds. One with a list says that this scope is a large one.
        otherwise = fallback.SMALLER_SCOPE if quick_scopes(type(prepared.protocol)) else ""
        return Skipped(str(unmet), fallback.fix_for(unmet, prepared.protocol, otherwise))
    return None


def _refuse_proved_properties(prepared: Prepared) -> None:
    if proved := prepared.decided.proved:
        names = ", ".join(f"`{name}`" for name in proved)
        raise Rejected(f"rounds cannot assume a property that reads messages: {names}")


def around_rounds(prepared: Prepared, entries: list[Entry]) -> list[Entry]:
    """Plain boxes go first unless they are known to be slow. Without rounds, say why."""
    first, *later = entries
    is_unbounded = until_turn() == math.inf  # a bounded search cannot take far longer
    if (skipped := first.skipped.get(Method.ROUNDS)) and skipped.fix and is_unbounded:
        warning = SideTask(_warn_if_large(prepared, skipped))
        return [replace(entry, side_tasks=(warning,)) for entry in entries]
    may_choose = first.method is Method.ROUNDS and not prepared.options.rounds
    if not may_choose or later[0].method is not Method.BOXES or is_known_slow(prepared.protocol):
        return entries
    # Rounds do not suit every spec: one that forgets little needs more boxes with them.
    boxes = replace(later[0], name="boxes, briefly")
    again = (replace(each, is_retry=True) for each in (_at_most(_MANY_BOXES, boxes), first))
    return [_at_most(_FEW_BOXES, boxes), _at_most(_MANY_OF_ROUNDS, first), *again, *later]


def _at_most(boxes: int, entry: Entry) -> Entry:
    return replace(entry, options=replace(entry.options, max_boxes=boxes))


def _warn_if_large(prepared: Prepared, skipped: Skipped) -> Turns:
    protocol = prepared.request.protocol
    yield 0 if quick_scopes(type(protocol)) else _FEW_BOXES * BOX / SECOND
    from ionian.model_check.explore.search.rounds.fallback import warn  # noqa: PLC0415  # a small check need not wait for it

    warn(skipped.reason, skipped.fix, protocol, prepared.options)
    return None


def _is_small(protocol: Protocol) -> bool:
    """Whether plain boxes are known to be quick, as in the default scope."""
    spec = type(protocol)
    known = filter(None, [small_scope_of(spec), *quick_scopes(spec)])
    return any(ScopeList(spec, ()).includes(scope, protocol.scope) for scope in known)
