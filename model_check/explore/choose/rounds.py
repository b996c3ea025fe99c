"""Puts the search by rounds at the head of the list, where it applies and is likely to pay."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.choose.entries import entry_of
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import Entry
from ionian.model_check.explore.prepare.stage import Prepared, evaluated
from ionian.model_check.explore.search import compiled_searches as searches
from ionian.model_check.explore.search.boxes.abstraction_choice import small_scope_of
from ionian.model_check.shared.running.history import unread_history
from ionian.spec.language import Protocol


def after_rounds(prepared: Prepared, later: list[Entry]) -> list[Entry]:
    """The search by rounds and then some others; or else these with the reason."""
    protocol, asked = prepared.protocol, prepared.options
    if asked.rounds is False or not asked.boxes or (asked.rounds is None and _is_small(protocol)):
        return later
    from ionian.model_check.explore.search.rounds.applicability import structure_of  # noqa: PLC0415  # a small check need not wait for it
    from ionian.model_check.explore.search.rounds.suspicions import Suspicions  # noqa: PLC0415  # nor for this

    reason, suspicions = _obstacle(prepared), Suspicions()
    if not reason:
        needed = (*protocol.ir.of_kind("invariant"), *evaluated(protocol, asked))
        options = replace(asked, rounds=True, ignored=unread_history(protocol.ir, *needed))
        first = entry_of(prepared, "rounds", partial(searches.rounds, suspicions), options)
        try:
            structure_of(first.protocol(), options)
        except Rejected as unmet:
            reason = str(unmet)
        else:
            return [
                first,
                *(replace(x, search=partial(suspicions.around, x.search)) for x in later),
            ]
    return [replace(entry, no_rounds=reason) for entry in later]


def _obstacle(prepared: Prepared) -> str:
    """The option that rules out rounds; empty if there is none."""
    options, request = prepared.options, prepared.request
    reasons = (
        (not options.symmetry, "they need --symmetry"),
        (options.save or request.on, "--save, --resume and --on ray cannot use them"),
        (options.start, "--from cannot use them"),
        (options.constraints, "a constraint may hold in only part of a box"),
        (prepared.decided.proved, "they cannot assume a property that reads messages"),
    )
    return next((reason for applies, reason in reasons if applies), "")


def _is_small(protocol: Protocol) -> bool:
    """Whether plain boxes are likely to finish before Z3 has established the conditions.

    That is so in the default scope, and in those that the spec lists without a time.
    """
    scopes = ScopeList.of(type(protocol))
    quick = [entry.scope for entry in scopes.entries if not entry.seconds]
    known = filter(None, [small_scope_of(type(protocol)), *quick])
    return any(scopes.includes(scope, protocol.scope) for scope in known)
