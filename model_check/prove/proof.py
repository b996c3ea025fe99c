"""Runs a proof for any cluster size.

It selects the obligations, discharges them, and sums up the result.

A lemma is proved only together with the lemmas that its proof assumes. So after the obligations of
a selected lemma come those of the lemmas that they used, and so on. The actions and all these
lemmas must also have a value wherever they are evaluated.

An obligation of one action alone shows less: the steps of this action preserve the lemma, if all
lemmas hold before them.
"""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice

from ionian.language.errors import HistoryOverflow
from ionian.model_check.cross_check import (
    EFFORT,
    Claim,
    CrossCheck,
    Refutation,
    cross_check,
    small_scopes,
)
from ionian.model_check.prove.counterexamples.failing_sizes import scopes_to_cross_check
from ionian.model_check.prove.counterexamples.false_lemmas import (
    Novelty,
    as_short_refutation,
    find_deep_run,
    has_a_false_lemma,
)
from ionian.model_check.prove.hints.order import in_order
from ionian.model_check.prove.hints.proof_hints import hints_of_calls, read_hints, with_supports
from ionian.model_check.prove.hints.related_lemmas import related_lemmas
from ionian.model_check.prove.preparation.optional_parts import (
    provable_part,
    refuse_left_off,
    whole_of,
    with_idle_history,
)
from ionian.model_check.prove.preparation.provable import check_provable, warn_of_sorted_lists
from ionian.model_check.prove.preparation.untranslatable import refuse_untranslatable
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.obligations import (
    LEMMAS_ARE_DEFINED,
    Obligation,
    obligations_of,
)
from ionian.model_check.prove.proof_obligations.selection import Selection, definedness_of
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.cache import Caching, trim
from ionian.model_check.prove.solving.processes import Task, discharge_all
from ionian.model_check.prove.solving.prover import Discharge, Limits
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.progress import aside, verdict_is_known
from ionian.spec.language import Protocol, SpecError


@dataclass(frozen=True)
class Watcher:
    """What a command shows while the solvers work."""

    running: Callable[[Sequence[Obligation]], None] = lambda _: None
    """Receives the obligations in progress, whenever they change."""
    counterexample: Callable[[Proof], None] = lambda _: None
    """Receives a proof with only one outcome, which has a counterexample to induction."""


class _WrongLemmaError(Exception):
    """Ends the solvers' work, because it cannot lead to a proof."""


@exclusive
def search_small_scopes(
    protocol: type[Protocol],
    names: Collection[str],
    without: Collection[str],
    seed: int,
    earlier: CrossCheck | None = None,
) -> CrossCheck:
    """Let CPython try to refute properties and mappings that the solver has proved.

    If the proof has left switches off, it also searches with them on: a spec that is wrong there
    must not be called proved. `earlier` is the result of the first part, if that has run already.
    """
    found = earlier or _search_as_proved(protocol, names, without, seed)
    whole = whole_of(protocol)
    if whole is protocol or found.refutation is not None:
        return found
    lost = {p.name for p in whole.ir.properties} - {p.name for p in protocol.ir.properties}
    own = [p.name for p in whole.ir.safety_properties if not p.topic and p.name in (*names, *lost)]
    try:
        claim = Claim(own, history_fits=False)
        beyond = cross_check(small_scopes(whole, without), claim, seed=seed)
    except HistoryOverflow:
        return found  # a map of history, which the proof leaves out, lacks a key
    return found if beyond.refutation is None else beyond


def _search_as_proved(
    protocol: type[Protocol], names: Collection[str], without: Collection[str], seed: int
) -> CrossCheck:
    scopes = scopes_to_cross_check(protocol, without)
    return cross_check(scopes, Claim(names, notes_coverage=True), seed=seed, effort=3 * EFFORT)


@exclusive
def prove(
    load: Callable[[], type[Protocol]],
    *,
    selection: Selection = Selection(),
    without: Sequence[str] = (),
    limits: Limits = Limits(),
    jobs: int = 2,
    progress: Callable[[Discharge, int], None] = lambda _, __: None,
    searches_first: bool = False,
    caching: Caching = Caching.OFF,
    watcher: Watcher = Watcher(),
) -> Proof:
    """Discharge the selected obligations, and those of the lemmas that a selected lemma needs.

    `load` returns the protocol. It is called in this process and in the workers, so it must be
    picklable. `progress` receives each outcome, and the number of obligations known so far. Ctrl-C
    ends the run cleanly. The result then has the obligations discharged so far.

    With `searches_first`, no obligation is tried if CPython finds a run to a false lemma. Removed
    rules and single actions are questions for the solver, so they get no such search. Except for
    single actions, the lemma of an obligation that resists then also gets a longer search. And
    with all rules in force, the work ends as soon as a lemma turns out to be undefined.
    """
    load = partial(provable_part, load)
    protocol = load()
    check_provable(protocol)
    warn_of_sorted_lists(protocol.ir)
    refuse_left_off(protocol, (*selection.lemmas, *selection.actions))
    removed = frozenset(protocol.rule_named(name) for name in without)
    untried = tuple(Discharge(o, "not tried") for o in selection.of(protocol))
    proof = Proof(protocol, untried, selection, removed, limits, 0.0)
    hints = read_hints(protocol)
    related, searches = related_lemmas(protocol, hints), searches_first and not selection.actions
    of_calls = hints_of_calls(protocol)
    task = Task(load, removed, hints, limits, related, caching, searches, hints_of_calls=of_calls)
    first, began = _FirstSearch(), time.perf_counter()
    try:
        if searches and not removed:
            first = _search_first(proof, task.hints)
        if first.refutation is not None:
            proof = _refuted(proof, first.refutation)
            if has_a_false_lemma(first.refutation.trace):
                return replace(proof, seconds=time.perf_counter() - began)
            # All lemmas hold along this run, so the open obligations still tell something.
            verdict_is_known("violated", first.refutation.trace.violates)
            return _discharged(proof, replace(task, searches_runs=False), jobs, progress, watcher)
        proof = _discharged(proof, task, jobs, progress, watcher)
        if (late := _late_refutation(proof)) is not None:
            return _refuted(proof, late)
        return replace(proof, cross_check=_cross_check(proof, first.cross_check))
    except KeyboardInterrupt:
        return replace(proof, stopped="interrupted")
    except SpecError:
        refuse_untranslatable(protocol)  # a solver's process has named only the first place
        raise


def _discharged(
    proof: Proof,
    task: Task,
    jobs: int,
    progress: Callable[[Discharge, int], None],
    watcher: Watcher,
) -> Proof:
    """The proof after the solver's work, or as much as was done before Ctrl-C or a wrong lemma."""
    began = time.perf_counter()
    level = [outcome.obligation for outcome in proof.outcomes]
    ends_early = task.searches_runs and not proof.without
    if ends_early and LEMMAS_ARE_DEFINED not in level:
        level += [o for o in definedness_of(proof.protocol, level) if o == LEMMAS_ARE_DEFINED]
    wanted = list(level)
    found: dict[Obligation, Discharge] = {}
    unfinished: dict[Obligation, None] = {}
    begun = set[Obligation]()
    stopped, repeated = "", 0

    def show_running() -> None:
        running = [*islice(unfinished, max(jobs, 1))]  # a free worker takes the first one
        begun.update(running)
        watcher.running(running)

    def postpone(obligation: Obligation) -> None:
        unfinished[obligation] = unfinished.pop(obligation)
        show_running()

    def note(outcome: Discharge) -> None:
        found[outcome.obligation] = outcome
        unfinished.pop(outcome.obligation, None)
        progress(outcome, len(wanted) + repeated)
        show_running()
        if outcome.counterexample is not None:
            if ends_early and outcome.obligation == LEMMAS_ARE_DEFINED:
                # The report must not depend on how far the other workers have come.
                found.clear()
                found[outcome.obligation] = outcome
                raise _WrongLemmaError
            watcher.counterexample(replace(proof, outcomes=(outcome,)))
        # After a removed rule, the user also wants to know which other obligations are open.
        if outcome.false_lemma is not None and not proof.without:
            raise _WrongLemmaError

    while level and not stopped:
        try:
            unfinished = dict.fromkeys(in_order(proof.protocol, level, task.hints))
            show_running()
            with suppress(_WrongLemmaError):
                discharge_all(task, [*unfinished], jobs, note, postpone)
        except KeyboardInterrupt:
            stopped = "interrupted"
        # Also after an interrupt: without the next level, the selected lemmas are not proved.
        level = [] if proof.selection.actions else _next_level(proof.protocol, wanted, found)
        repeated += len(found.keys() & level)  # `progress` receives these once more
        wanted = [o for o in wanted if o not in level] + level
        for obligation in level:
            found.pop(obligation, None)
    if task.caching is not Caching.OFF:
        trim()
    reasons = dict.fromkeys(begun, stopped)
    outcomes = tuple(
        found.get(o) or Discharge(o, "not tried", reason=reasons.get(o, "")) for o in wanted
    )
    return replace(proof, outcomes=outcomes, seconds=time.perf_counter() - began, stopped=stopped)


@dataclass(frozen=True)
class _FirstSearch:
    """What CPython has found before the solver."""

    refutation: Refutation | None = None
    cross_check: CrossCheck | None = None
    """The cross-check of the whole proof, if it has passed. PROVED need not repeat it."""


def _search_first(proof: Proof, hints: Mapping[Obligation, Discharge]) -> _FirstSearch:
    """Evaluate the lemmas and the properties that the proof needs.

    The cross-check must run anyway, so it costs nothing here. Only a proof with new actions or
    lemmas pays for a deeper search.
    """
    protocol, is_whole = proof.protocol, not proof.selection.lemmas
    novelty = Novelty.of(protocol, hints)
    has_lemmas = any(claim.topic for claim in protocol.ir.safety_properties)
    if not has_lemmas or not (is_whole or novelty):
        return _FirstSearch()
    names = with_supports({outcome.obligation.lemma for outcome in proof.outcomes}, hints)
    passed, run = None, None
    with aside("evaluating the lemmas in small scopes"):
        # An obligation reports an undefined expression, and a step that a mapping does not allow.
        with suppress(SpecError):
            found = _search_as_proved(protocol, names, (), proof.limits.seed)
            if found.refutation is None:
                passed = found
            elif found.refutation.explanation is not None:
                run = found.refutation.trace
        with suppress(SpecError):
            if run is None and novelty:
                run = find_deep_run(protocol, names, novelty)
        if run is not None:
            return _FirstSearch(as_short_refutation(run, names))
    return _FirstSearch(cross_check=passed if is_whole else None)


def _late_refutation(proof: Proof) -> Refutation | None:
    """The run that was found for an obligation that resisted.

    The answer for a removed rule is a counterexample to induction, if there is one.
    """
    found = next((each.false_lemma for each in proof.outcomes if each.false_lemma), None)
    if found is None or (proof.without and any(each.counterexample for each in proof.outcomes)):
        return None
    with aside("shortening the run"):
        return as_short_refutation(found.run_of(proof.protocol, proof.without), [found.name])


def _refuted(proof: Proof, found: Refutation) -> Proof:
    """The result for a run that makes a lemma or a property false.

    A wrong protocol mostly breaks a lemma before it breaks a property. So the properties get a
    search of their own before the lemma is blamed.
    """
    protocol = proof.protocol
    is_a_lemma = any(p.topic for p in protocol.ir.properties if p.name == found.trace.violates)
    found = replace(found, trace=with_idle_history(protocol, found.trace))
    if not is_a_lemma:
        return replace(proof, cross_check=CrossCheck(seed=proof.limits.seed, refutation=found))
    violation = _cross_check(proof)
    return replace(proof, cross_check=violation, false_lemma=None if violation else found)


def _cross_check(proof: Proof, earlier: CrossCheck | None = None) -> CrossCheck | None:
    """CPython's search before PROVED.

    For an open proof: a run that violates one of the spec's own properties, if CPython finds one.

    A removed rule and a single action are questions about the proof. Their answer is the open
    obligation.
    """
    protocol, seed = proof.protocol, proof.limits.seed
    names = {outcome.obligation.lemma for outcome in proof.outcomes}
    if proof.verdict == "proved":
        return search_small_scopes(protocol, names, proof.without, seed, earlier)
    own = names.intersection(p.name for p in protocol.ir.safety_properties if not p.topic)
    if not own or proof.stopped or proof.without or proof.selection.actions:
        return None
    try:
        found = cross_check(small_scopes(protocol), Claim(own, history_fits=False), seed=seed)
    except SpecError:
        return None  # an obligation `defined` reports an expression without a value
    if found.refutation is None:
        return None
    trace = with_idle_history(protocol, found.refutation.trace)
    return replace(found, refutation=replace(found.refutation, trace=trace))


def _next_level(
    protocol: type[Protocol], wanted: Sequence[Obligation], found: Mapping[Obligation, Discharge]
) -> list[Obligation]:
    """The obligations of the lemmas that were assumed so far and are not yet proved themselves.

    None if an obligation is open: that decides the verdict.
    """
    if any(o not in found or not found[o].discharged for o in wanted):
        return []
    assumed = {
        name for outcome in found.values() for support in outcome.support for name in support
    }
    assumed.update(arithmetic_of(protocol))
    lemmas = [o for o in obligations_of(protocol) if o.lemma in assumed and o not in found]
    return lemmas or definedness_of(protocol, wanted)
