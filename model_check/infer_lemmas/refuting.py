"""Looks for a short run that violates a property, for which no lemma can help."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace

from ionian.model_check.cross_check import (
    Claim,
    CrossCheck,
    Refutation,
    cross_check,
    small_scopes,
)
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.infer_lemmas.scopes.induction import goals_of
from ionian.model_check.prove.counterexamples.failing_sizes import compiled_search
from ionian.model_check.prove.counterexamples.false_lemmas import as_short_refutation
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.platforms.deadline import TimeIsUpError, check_deadline, seconds_for_query
from ionian.platforms.progress import aside
from ionian.spec.language import Protocol, ScopeError, State, Step

_COMPILED_SECONDS = 10.0
"""For the compiled search. Compiling may take as long again."""


def refute(
    spec: type[Protocol], suspects: Sequence[Protocol], seed: int, ignored: Collection[str] = ()
) -> CrossCheck | None:
    """CPython's search, if it finds a violation: in the suspected scopes, or else in small ones.

    Raises SpecError if it meets an expression without a value.
    """
    protocols = []
    for suspect in suspects:
        with suppress(ScopeError):
            protocols.append(spec(suspect.scope, quorums=suspect.quorum_systems))
    protocols = protocols or small_scopes(spec)
    claim = Claim([name for name in goals_of(spec.ir) if name not in (DEFINED, *ignored)])
    searched = cross_check(protocols, claim, seed=seed)
    if searched.refutation is None:
        return None
    protocol = protocols[len(searched.searched) - 1]
    return replace(searched, refutation=_shortened(protocol, searched.refutation))


def refute_edit(spec: type[Protocol], seed: int) -> CrossCheck | None:
    """A violation after an edit. A false lemma is none, because a correct edit may break one.

    The runs of Paxos and Raft are too long for CPython, so the default scope gets a compiled search
    too, if there is time.
    """
    stated = spec.ir.safety_properties
    if found := refute(spec, (), seed, ignored=[each.name for each in stated if each.topic]):
        return found
    if seconds_for_query() < 2 * _COMPILED_SECONDS:
        return None
    names = [each.name for each in stated if not each.topic]
    with aside("looking for a violation"):
        run = compiled_search(spec(), names, _COMPILED_SECONDS)
    return (
        None if run is None else CrossCheck(seed=seed, refutation=as_short_refutation(run, names))
    )


def _shortened(protocol: Protocol, found: Refutation) -> Refutation:
    """The run without needless steps, as far as there is time. A random walk has many."""
    length = len(found.trace.steps) + 1
    with suppress(TimeIsUpError):
        while len(found.trace.steps) < length:
            length = len(found.trace.steps)
            for size in (1 << power for power in reversed(range(length.bit_length()))):
                for start in reversed(range(0, length, max(1, size // 2))):
                    check_deadline()
                    steps = [step for step, _ in found.trace.steps]
                    del steps[start : start + size]
                    found = _refutation(protocol, _replayed(protocol, found.trace, steps)) or found
    return found


def _replayed(protocol: Protocol, trace: Trace, steps: Sequence[Step]) -> Trace:
    """The run of other steps from a trace's first state. Impossible steps are left out."""
    state, taken = trace.initial, []
    for step in steps:
        if isinstance(after := outcome(protocol, state, step), State):
            state = after
            taken.append((step, state))
    return replace(trace, steps=tuple(taken))


def _refutation(protocol: Protocol, trace: Trace) -> Refutation | None:
    """The refutation, if the end of a trace violates what it is said to violate."""
    if not trace.steps:
        return None
    if all(mapping.name != trace.violates for mapping in protocol.ir.refinements):
        explanation = violation(protocol, trace.violates, trace)
        return None if explanation is None else Refutation(trace, explanation)
    mapping = RefinementMapping(protocol, trace.violates)
    before, after = trace.states[-2:]
    images = (mapping.image(before), mapping.image(after))
    is_allowed = images[0] == images[1] or mapping.allows(before, after)
    return None if is_allowed else Refutation(trace, images=images)
