"""Proves a subclass of a shipped spec with the lemmas of that spec's proof.

The subclass and the proof become the two bases of one class, which the prover treats like any
other. So an inherited lemma is proved again for the new steps, and is never taken on trust.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.language.introspection.inline_names import is_inline
from ionian.language.introspection.marks import is_generated
from ionian.language.introspection.parse_record import reading_of
from ionian.language.protocol import joined_class
from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemmas, find_broken_lemmas
from ionian.model_check.prove.encoding.sort_order import default_order
from ionian.model_check.prove.hints.proof_hints import (
    read_hints,
    users_of,
    with_supports,
    with_users,
)
from ionian.model_check.prove.preparation.inheritance import Inheritance, replaceable_lemmas
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.loading.other_bases import extends_a_proof
from ionian.model_check.shared.loading.specs import find_protocol, proof_beside
from ionian.model_check.shared.running.trace import Trace, base_suffix, shipped_name, spec_reference
from ionian.model_check.shared.verdicts.same_spec import check_fits_shipped_proof, is_proof_of
from ionian.platforms.progress import announce
from ionian.proofs import SHIPPED, proof_under_variants, shipped_proof
from ionian.shipped_proofs.of_a_spec import has_lemmas, shipped_original
from ionian.shipped_proofs.weaker_lemmas import WeakerForms, weaker_forms_for, with_weaker_lemmas
from ionian.spec.language import Protocol, SpecError
from ionian.type_hints import annotations_of

type Load = Callable[[], type[Protocol]]


def prove_with_inherited(load: Load, **options: Any) -> Proof:
    """Like `prove` with its first search. A subclass of a shipped spec gets that spec's lemmas.

    If it has dropped a strong lemma, or one fails, it also gets the weaker forms.
    """
    selection = options.get("selection", Selection())
    may_weaken = not options.get("without")  # a removed rule is a question about the shipped proof
    dropped = load().dropped_lemmas
    forms = _weaker_forms(load) if may_weaken and dropped else None
    if forms and forms.strong.intersection(dropped):
        weaker = _with_weaker_lemmas(load, (), options)
        if not _may_try_again(weaker) or forms.weak.intersection(selection.lemmas):
            return weaker
        plain = _with_shipped_lemmas(load, options)
        return weaker if _may_try_again(plain) else plain
    plain = _with_shipped_lemmas(load, options)
    may_weaken = may_weaken and _may_try_again(plain) and not selection.actions
    forms = _weaker_forms(load) if may_weaken else None
    if not forms or not _failed(plain) & forms.strong:
        return plain
    announce("trying weaker forms of the shipped lemmas")
    weaker = _with_weaker_lemmas(load, unproved(plain), options)
    own = {claim.name for claim in weaker.protocol.ir.safety_properties if not claim.topic}
    # If both lose a property, the first attempt names a lemma that the chapters explain.
    if own & unproved(weaker) and _may_try_again(weaker):
        return plain
    return replace(weaker, seconds=plain.seconds + weaker.seconds)


def _weaker_forms(load: Load) -> WeakerForms | None:
    """Those that a class can get."""
    try:
        forms = weaker_forms_for(whole := with_inherited(load))
        if forms is not None:
            check_provable(provable_part(lambda: whole))
    except SpecError:
        return None
    return forms


def _may_try_again(proof: Proof) -> bool:
    return bool(proof.open) and not proof.stopped and proof.verdict != "violated"


def _failed(proof: Proof) -> set[str]:
    """The claims that are false or have an open obligation."""
    if proof.false_lemma is not None:
        return {proof.false_lemma.trace.violates}
    return {outcome.obligation.lemma for outcome in proof.open}


def _with_weaker_lemmas(load: Load, lost: Collection[str], options: Mapping[str, Any]) -> Proof:
    """Leaves out each shipped lemma that is lost or fails, if the others may do without it."""
    spec, whole = load(), partial(with_inherited, load)
    name, selection = shipped_original(spec), options.get("selection", Selection())
    spare = _spare_lemmas(with_weaker_lemmas(whole)).difference(selection.lemmas)
    dropped, seconds = spare.intersection(lost), 0.0
    while True:
        names = tuple(sorted(dropped))
        proof = prove(partial(with_weaker_lemmas, whole, names), searches_first=True, **options)
        seconds += proof.seconds
        if not _may_try_again(proof) or selection.actions or not _failed(proof) & spare:
            inherited = Inheritance(name, find_protocol(name), spec, names)
            return replace(proof, seconds=seconds, inherited=inherited)
        dropped |= unproved(proof) & spare


def _spare_lemmas(proof: type[Protocol]) -> set[str]:
    """The shipped lemmas that no property and no mapping needs, or that others may replace."""
    spec = proof.ir
    replaceable = replaceable_lemmas(proof)
    if not replaceable:
        return set()  # the weaker forms do not fit, and then `with_weaker_lemmas` drops nothing
    shipped = {p.name for p in spec.properties if p.topic and is_shipped(p.place.file)}
    goals = {p.name for p in spec.safety_properties} - shipped
    goals |= {mapping.name for mapping in spec.refinements}
    hints = {o: hint for o, hint in read_hints(proof).items() if o.lemma not in replaceable}
    return shipped - (with_supports(goals, hints) - replaceable)


def _with_shipped_lemmas(load: Load, options: Mapping[str, Any]) -> Proof:
    def attempt(which: Load) -> Proof:
        return prove(which, searches_first=True, **options)

    spec = load()
    if (name := shipped_base(spec)) is None:
        return attempt(load)
    inherited = Inheritance(name, find_protocol(name), spec)
    try:
        check_provable(provable_part(partial(with_inherited, load)))
    except SpecError as error:
        announce(f"the lemmas of {name} are not tried: {error}")
        return replace(attempt(load), inherited=replace(inherited, obstacle=str(error)))
    first = replace(attempt(partial(with_inherited, load)), inherited=inherited)
    proof, seconds = first, first.seconds
    while dropped := _dispensable(proof, inherited):
        if proof.false_lemma is not None:
            lemma = proof.false_lemma.trace.violates
            announce(f"the inherited lemma {lemma} is false; looking for a proof without it")
        inherited = replace(inherited, dropped=(*inherited.dropped, *dropped))
        is_alone = set(inherited.dropped) == set(inherited.lemmas_in(first.protocol))
        if not is_alone:
            second = attempt(partial(with_inherited, load, inherited.dropped))
        elif alone := _up_to_an_open_obligation(load, options):
            second = alone
        else:
            break
        seconds += second.seconds
        if second.open and not second.stopped and proof.false_lemma is None:
            break  # the first attempt shows better what is missing
        proof = replace(second, seconds=seconds, inherited=inherited)
        if proof.false_lemma is None:
            break
    return proof


class _StaysOpenError(Exception):
    """Ends an attempt whose result matters only if it is a proof."""


def _up_to_an_open_obligation(load: Load, options: Mapping[str, Any]) -> Proof | None:
    """The proof with the class's own lemmas alone. None as soon as an obligation stays open."""

    def progress(outcome: Discharge, count: int) -> None:
        if not outcome.discharged:
            raise _StaysOpenError
        if "progress" in options:
            options["progress"](outcome, count)

    try:
        return prove(load, **{**options, "progress": progress})
    except _StaysOpenError:
        return None


def unproved(proof: Proof) -> set[str]:
    """The claims that are false or have an open obligation, and all that depend on them."""
    if proof.false_lemma is not None:
        return with_users({proof.false_lemma.trace.violates}, read_hints(proof.protocol))
    lost, more = set[str](), {outcome.obligation.lemma for outcome in proof.open}
    while more - lost:
        lost |= more
        more = {
            f.obligation.lemma for f in proof.outcomes if any(map(lost.intersection, f.support))
        }
    return lost


def _dispensable(proof: Proof, inherited: Inheritance) -> tuple[str, ...]:
    """The inherited lemmas without which a second attempt may succeed."""
    if not proof.open or proof.stopped or proof.verdict == "violated" or proof.selection.actions:
        return ()
    lemmas = inherited.lemmas_in(proof.protocol)
    if proof.false_lemma is not None and proof.false_lemma.trace.violates not in lemmas:
        return ()  # it is the user's own
    lost = unproved(proof)
    if any(f.result == "sat" and f.obligation.lemma not in lemmas for f in proof.open):
        return ()  # fewer lemmas cannot exclude that step
    if set(proof.selection.lemmas) & set(lemmas):
        return ()
    if lost <= set(lemmas):
        return tuple(name for name in lemmas if name in lost)
    # The class may have a whole proof of its own.
    has_lemmas = any(claim.topic for claim in inherited.own.ir.properties)
    return lemmas if has_lemmas or proof.selection.lemmas else ()


def shipped_base(spec: type[Protocol]) -> str | None:
    """The name of the nearest base with a shipped proof. None if the class has its lemmas."""
    if shipped_name(spec) in SHIPPED or extends_a_proof(spec):
        return None
    if spec.ir is not reading_of(spec).ir:
        return None  # a program has changed the IR, and a new class would lose that change
    return next((name for name in map(shipped_name, spec.__mro__) if name in SHIPPED), None)


def with_inherited(load: Load, dropped: Collection[str] = ()) -> type[Protocol]:
    """A class with the lemmas of its shipped base, if any. Raises SpecError if they do not fit."""
    spec = load()
    if (name := shipped_base(spec)) is None:
        return spec
    proof = proof_under_variants(name) if base_suffix(spec) else shipped_proof(name)
    if name == "raft" and hasattr(spec, "open_term"):
        from ionian.proofs.raft.pre_vote import PreVoteProof  # noqa: PLC0415  # slow to parse
        from ionian.spec.raft_family.pre_vote import RaftWithPreVote  # noqa: PLC0415  # as above

        if issubclass(spec, RaftWithPreVote):
            proof = PreVoteProof
        elif not has_lemmas(spec) and is_proof_of(spec, PreVoteProof):
            # Loaded by its path, that file has a second class with the same steps.
            return joined_class(spec, (PreVoteProof,), {})
    return joined_with(spec, proof, dropped)


def joined_with(
    spec: type[Protocol], proof: type[Protocol], dropped: Collection[str] = ()
) -> type[Protocol]:
    """One class with a variant's steps and a shipped proof. Raises SpecError if they do not fit."""
    _refuse_clashes(spec, proof)
    idle = (name for name in _only_for(proof, spec.dropped_refinements) if not hasattr(spec, name))
    settings = {
        "dropped_lemmas": (*proof.dropped_lemmas, *spec.dropped_lemmas, *dropped, *idle),
        "counting_facts": (*proof.counting_facts, *spec.counting_facts),
        "optional_parts": vars(spec).get("optional_parts", ()),
        "default_scope": spec.default_scope,
        "leaves_out": spec.leaves_out,
        "theorems": (*(t for t in proof.theorems if t not in spec.theorems), *spec.theorems),
        "order": spec.order or _order(spec, proof),
    }
    try:
        joined = joined_class(spec, (spec, proof), settings)
    except SpecError:
        # The class replaces an action to which the proof adds history. So the proof must call it.
        joined = joined_class(spec, (proof, spec), settings)
    check_fits_shipped_proof(spec, joined)
    _refuse_idle_quorums(spec.ir, joined.ir)
    known = {claim.name for claim in joined.ir.properties}
    if lost := set(proof.theorems) & set(joined.theorems) - known:
        joined.theorems = tuple(name for name in joined.theorems if name not in lost)
    return joined


def with_idle_pre_vote(spec: type[Protocol]) -> type[Protocol]:
    """Raft's liveness theorems need the names of PreVote, but must not turn it on in a variant."""
    from ionian.spec.raft_family.pre_vote import RaftWithPreVote  # noqa: PLC0415  # slow to parse

    if issubclass(spec, RaftWithPreVote):
        return spec
    _refuse_clashes(spec, RaftWithPreVote)
    settings = {"is_variant": True, "dropped_switches": (*spec.dropped_switches, "pre_vote")}
    return joined_class(spec, (spec, RaftWithPreVote), settings)


def with_all_lemmas(spec: type[Protocol]) -> type[Protocol]:
    """A shipped spec's proof, or a class with inherited lemmas if they fit, or else the class."""
    if (name := spec_reference(spec)) in SHIPPED:
        return shipped_proof(name)
    try:
        return with_inherited(lambda: spec)
    except SpecError:
        return spec


def with_lemmas_beside(spec: type[Protocol]) -> type[Protocol]:
    """Like `with_all_lemmas`, but a variant gets the proof in its file, if that is about it."""
    proof = proof_beside(spec)
    return with_all_lemmas(proof if is_proof_of(spec, proof) else spec)


def broken_lemmas_along(run: Trace) -> BrokenLemmas | None:
    """The order in which a run breaks a spec's own and inherited lemmas. None if none apply."""
    if run.origin.protocol is None:
        return None
    proof = with_lemmas_beside(type(run.origin.protocol))
    has_lemmas = any(stated.topic for stated in proof.ir.properties)
    return find_broken_lemmas(proof, run, read_hints(proof)) if has_lemmas else None


def _only_for(proof: type[Protocol], refinements: Collection[str]) -> list[str]:
    """The lemmas that only the given refinements use, according to the proof hints."""
    hints, found = read_hints(proof) if refinements else {}, []
    for lemma in (claim.name for claim in proof.ir.properties if claim.topic):
        users = {obligation.lemma for obligation in users_of(lemma, hints)}
        if users and users.issubset(refinements):
            found.append(lemma)
    return found


def _order(spec: type[Protocol], proof: type[Protocol]) -> tuple[type, ...]:
    own = (sort.cls for sort in default_order(spec.ir))
    return tuple(dict.fromkeys((*proof.order, *own)))


def _refuse_clashes(spec: type[Protocol], proof: type[Protocol]) -> None:
    """Python would let one of two members with the same name silently override the other."""
    shared = [base for base in spec.__mro__ if base in proof.__mro__]
    lemmas = {p.name for p in spec.ir.properties if p.topic}
    lemmas &= {p.name for p in proof.ir.properties if p.topic}
    for name in sorted(
        _members(spec.__mro__) & _members(proof.__mro__) - _members(shared) - lemmas
    ):
        raise spec.ir.place.error(f"the proof has its own `{name}`; rename yours")


def _members(classes: Collection[type]) -> set[str]:
    members = (item for cls in classes for item in vars(cls).items())
    names = {name for name, member in members if not is_generated(member) and not is_inline(member)}
    names.update(*map(annotations_of, classes))
    return {name for name in names if not name.startswith("__")} - {"rests_on", "side_conditions"}


def _refuse_idle_quorums(own: ir.ProtocolIR, joined: ir.ProtocolIR) -> None:
    """Lemmas about quorums that the variant never uses are false, and Z3 is slow to give up."""
    if not own.quorum_kinds or any(claim.topic for claim in own.properties):
        return
    if _uses_plain_quorums(joined) and not _uses_plain_quorums(own):
        found = "they refer to plain quorums, but this class uses only its own kinds"
        raise own.place.error(f"{found}; name the kind that they mean in `default_quorums`")


def _uses_plain_quorums(spec: ir.ProtocolIR) -> bool:
    """A witness does not count, because no proof reads it."""
    claims = [claim for claim in spec.properties if claim.kind != "witness"]
    nodes = ir.walk_all((*spec.actions, *claims))
    return any(isinstance(node, ir.IsQuorum | ir.QuorumDomain) and not node.kind for node in nodes)
