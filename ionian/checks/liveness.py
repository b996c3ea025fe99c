"""Tests a variant with the liveness theorems of the shipped spec that it extends.

All fair runs fit into the memory of CPython only in a tiny scope: for Raft, that has one term. But
most ways to get stuck need a second term or ballot. So fair runs are first sampled in larger
scopes, which is also the cheaper test.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace

from ionian.language.declarations.recovery import Recovery
from ionian.language.introspection.replacements import is_dropped, possible_successors
from ionian.language.parsing.recovery import Outdated, checks_recovery, parse_recovery
from ionian.language.parsing.recovery_roles import listing
from ionian.model_check.checking.scope_plan import nearest_allowed, with_switch
from ionian.model_check.prove_liveness.model_checking import Checked, check_theorems
from ionian.model_check.prove_liveness.parsing import fairness_of_class, selected, statements_of
from ionian.model_check.prove_liveness.theorems import Assumption, Steps, Theorem
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.shipped_proofs.liveness import InheritedTheorems, find_liveness_proof
from ionian.spec.language import Protocol


def check_inherited(
    protocol: Protocol,
    inherited: InheritedTheorems,
    *,
    sizes: Mapping[str, int],
    names: Sequence[str],
    max_states: int,
    show: Callable[[str], None],
) -> Checked:
    """Test the named theorems, or all that apply. With `sizes`, there is only that one scope."""
    joined = inherited.joined
    at = _at_sizes(protocol, joined, sizes)
    sampled = [at(each) for each in inherited.sampled]
    searched = sampled[0] if sizes else at(inherited.searched)
    idle = inherited.idle_in(searched.scope)
    stated = [
        each for each in selected(joined, names, statements_of) if names or each.name not in idle
    ]
    theorems = sorted(_for_variant(stated, inherited), key=lambda each: len(each.fair))
    first = sampled[:1] if sizes else sampled
    found = check_theorems(searched, theorems, max_states, show, sampled=first)
    if found.lasso is not None:
        refuted = next(each for each in theorems if each.name == found.lasso.trace.violates)
        notes = tuple(_about_lost_roles(refuted, inherited))
        return replace(found, notes=notes or _about_new_actions(refuted, inherited))
    why = f"they are about {inherited.name} with another setting of its switches"
    left_out = [] if names else idle
    return replace(
        found, notes=naming("switched_off", "not applicable", left_out, why, routine=True)
    )


def _at_sizes(
    protocol: Protocol, joined: type[Protocol], given: Mapping[str, int]
) -> Callable[[Mapping[str, int]], Protocol]:
    """The variant's switches are on, because its edits are behind them."""

    def at(sizes: Mapping[str, int]) -> Protocol:
        usual = protocol.scope
        scope = nearest_allowed(protocol, usual.replace(**{**sizes, **given}), usual)
        for switch, _ in type(protocol).ir.switches:
            if switch not in given:
                scope = with_switch(protocol, scope, switch) or scope
        without = tuple(protocol.without)
        return joined(scope.replace(**given), without=without, quorums=protocol.quorum_systems)

    return at


def _for_variant(theorems: Sequence[Theorem], inherited: InheritedTheorems) -> Iterator[Theorem]:
    """The parent's theorems do not know the new actions, so the variant says what they are."""
    spec = inherited.joined
    faults = _recovery_of(spec).faults
    for theorem in theorems:
        fair = [each for each in fairness_of_class(spec) if each not in theorem.fair]
        # An action that replaces a fault is forbidden only where that fault was.
        forbidden = {part.action for each in theorem.never for part in each.parts}
        new = (name for name in inherited.new_actions if name in faults and name not in forbidden)
        never = [Assumption(name, (Steps(name),)) for name in new]
        yield replace(theorem, fair=(*theorem.fair, *fair), never=(*theorem.never, *never))


def _recovery_of(spec: type[Protocol]) -> Recovery:
    try:
        return parse_recovery(spec, Protocol).declared if checks_recovery(spec) else Recovery()
    except Outdated:
        return Recovery()


def _about_lost_roles(theorem: Theorem, inherited: InheritedTheorems) -> Iterator[Caveat]:
    """A run refutes nothing if it may only lack an assumption about a dropped action."""
    spec = inherited.joined
    declared = _recovery_of(spec)
    original = statements_of(find_liveness_proof(inherited.name)).get(theorem.name, theorem)
    kept = {each.name for each in (*theorem.fair, *theorem.never)}
    lost = (each for each in (*original.fair, *original.never) if each.name not in kept)
    fair = (part.action for each in fairness_of_class(spec) for part in each.parts)
    with_a_role = {*fair, *declared.faults}
    for action in dict.fromkeys(part.action for each in lost for part in each.parts):
        if not is_dropped(spec, action) or action in declared.dropped_roles:
            continue
        successors = possible_successors(spec, action)
        if successors and with_a_role.isdisjoint(successors):
            what = f"the theorem assumes something about the dropped {action}, but not about"
            ends = listing("dropped_roles", [action])
            fix = (
                "list one that must happen in `weakly_fair`, and one that must end in "
                f"`Recovery(faults=...)`; for neither, write `Recovery({ends})`"
            )
            yield Caveat("assumed", what, tuple(successors), fix, "not_green")


def _about_new_actions(theorem: Theorem, inherited: InheritedTheorems) -> tuple[Caveat, ...]:
    assumed = {part.action for each in (*theorem.fair, *theorem.never) for part in each.parts}
    free = [name for name in inherited.new_actions if name not in assumed]
    fix = "list one that must happen in `weakly_fair`, and a fault in `Recovery(faults=...)`"
    return naming("assumed", "the theorem assumes nothing about the new actions", free, fix)
