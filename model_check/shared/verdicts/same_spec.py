"""Decides whether a proof is about a spec. Every command that joins the two asks this module.

A proof is a subclass, so it could replace a helper, add a guard or assume more about quorums, and
would then prove another protocol. So the two IRs must be equal, except for what this file names. A
new part of the IR is compared by default.

A proof may add lemmas, and *history* variables, which record the past and which no step of the spec
reads. Recording them changes the text of the actions, so their normal forms are compared.

A lemma is only a means, so a user's proof may also restate or drop one of the spec's. That lemma is
then not proved, and a verdict must leave it out: see `replaced_lemmas`.
"""

from collections.abc import Iterator
from dataclasses import dataclass, fields

from ionian.language import ir
from ionian.language.protocol import Protocol, refresh
from ionian.language.types import SortType
from ionian.model_check.shared.running.scope_bounds import exceeding
from ionian.model_check.shared.running.sort_ends import sorts_with_an_end
from ionian.model_check.shared.verdicts.normal_forms import Forms

_FOR_REPORTS = ("name", "doc", "place", "lane", "further_columns")
_NEVER_ASSUMED = ("refinements", "counting_facts", "named_elements")
"""The prover shows the first two. The last only chooses the scopes of counterexamples."""
_BY_FORM = ("init", "actions", "properties")
_MAY_GROW = ("sorts", "variables")
_AS_WRITTEN = {"meetings": "meeting_quorums", "quorum_kinds": "default_quorums"}

type _Definition = ir.Action | ir.Property | ir.Helper | ir.Procedure


@dataclass(frozen=True)
class Difference:
    """A part of a spec that a proof changes."""

    part: str
    """In words, such as "the action `vote`"."""
    place: ir.Place
    """Of that part in the spec."""
    replaced: _Definition | None = None
    """A helper or a property within that part, if the proof has another of the same name."""


def difference(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> Difference | None:
    """The first part of a spec that a proof changes. None if the proof is about that spec."""
    return None if proof is spec else next(_differences(spec, proof), None)


def check_same_spec(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> None:
    """Raise SpecError at a user's proof, unless it is about the spec."""
    if found := difference(spec, proof):
        is_within = isinstance(found.replaced, ir.Helper | ir.Procedure)
        cause = f", by replacing `{found.replaced.name}`" if found.replaced and is_within else ""
        advice = f"a proof may add only lemmas and history, so move this change to {spec.name}"
        raise proof.place.error(f"{proof.name} changes {found.part}{cause}; {advice}")


def is_proof_of(spec: type[Protocol], proof: type[Protocol]) -> bool:
    """Whether a class is about a spec, as Python would run the two now."""
    refresh(spec)
    refresh(proof)
    return difference(spec.ir, proof.ir) is None


def check_fits_shipped_proof(spec: type[Protocol], proof: type[Protocol]) -> None:
    """Raise SpecError at an edited spec or a variant, unless a shipped proof is about it."""
    refresh(spec)
    refresh(proof)
    found = difference(spec.ir, proof.ir)
    if found and not found.replaced:
        advice = "reuse none of its names, and keep the parameters of each action that it extends"
        raise found.place.error(f"the shipped proof changes {found.part}; {advice}")
    # A shipped proof does not know the user's lemmas, so it replaces one only by accident.
    own = found.replaced if found else next(iter(replaced_lemmas(spec.ir, proof.ir)), None)
    if own is not None:
        raise own.place.error(f"the proof has its own `{own.name}`; rename yours")


def replaced_lemmas(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> list[ir.Property]:
    """The lemmas of a spec that a proof restates or drops."""
    forms = Forms(history=())
    return [each for each in spec.properties if each.topic and not _states(proof, each, forms)]


def states(spec: ir.ProtocolIR, claim: ir.Property) -> bool:
    """Whether a spec has a property, with any docstring, and perhaps as a lemma."""
    return _states(spec, claim, Forms(history=()))


def bounding_variables(
    spec: ir.ProtocolIR, proof: ir.ProtocolIR
) -> Iterator[tuple[ir.Variable, SortType]]:
    """The plain variables that a proof adds, and that may disable a step at the end of a sort."""
    known = {each.name for each in spec.variables}
    added = {v.name: v for v in proof.variables if v.name not in known and v.kind != "history"}
    if not added:
        return
    names = {each.name for each in spec.actions}
    steps = (each for each in proof.actions if each.name in names)
    ending = {*spec.sorts, *sorts_with_an_end(proof)}
    for name, sorts in exceeding(proof, proof.init, *steps).items():
        if name in added and (shared := sorts.intersection(ending)):
            yield added[name], min(shared, key=str)


def _differences(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> Iterator[Difference]:
    history = {each.name for each in proof.variables} - {each.name for each in spec.variables}
    forms = Forms(history)
    yield from _changed_actions(spec, proof, forms)
    for claim in spec.safety_properties:
        if not claim.topic and not _states(proof, claim, forms):
            replaced = _replaced(claim, _named(proof.properties, claim.name))
            yield Difference(f"the property `{claim.name}`", claim.place, replaced)
    for name in (each.name for each in fields(spec)):
        if name in (*_FOR_REPORTS, *_NEVER_ASSUMED, *_BY_FORM):
            continue
        own = {*getattr(spec, name)}
        other = {*getattr(proof, name)}
        if not (own <= other if name in _MAY_GROW else own == other):
            yield Difference(f"`{_AS_WRITTEN.get(name, name)}`", spec.place)
    for variable, sort in bounding_variables(spec, proof):
        part = f"the steps at the last {sort}, because `{variable.name}` is not History[...]"
        yield Difference(part, spec.place)


def _changed_actions(
    spec: ir.ProtocolIR, proof: ir.ProtocolIR, forms: Forms
) -> Iterator[Difference]:
    others = {each.name: each for each in (proof.init, *proof.actions)}
    for action in (spec.init, *spec.actions):
        other = others.pop(action.name, None)
        if other is None or not forms.of_action(action).is_kept_in(forms.of_action(other)):
            yield Difference(f"the action `{action.name}`", action.place, _replaced(action, other))
    for name, added in others.items():
        if not ir.written(added) <= {*forms.history}:
            yield Difference(f"the action `{name}`", spec.place)


def _states(spec: ir.ProtocolIR, claim: ir.Property, forms: Forms) -> bool:
    other = _named(spec.properties, claim.name)
    return other is not None and forms.of_property(other) == forms.of_property(claim)


def _named(claims: tuple[ir.Property, ...], name: str) -> ir.Property | None:
    return next((each for each in claims if each.name == name), None)


def _replaced(
    own: ir.Action | ir.Property, other: ir.Action | ir.Property | None
) -> _Definition | None:
    """A property or a helper that the proof defines in another place. It only explains an error."""
    if other is None:
        return None
    places = {each.name: each.place for each in _replaceable(other)}
    moved = (each for each in _replaceable(own) if places.get(each.name, each.place) != each.place)
    return next(moved, None)


def _replaceable(part: ir.Action | ir.Property) -> Iterator[_Definition]:
    """A proof extends actions, so an action in another place shows nothing."""
    for node in ir.walk_once((part,)):
        match node:
            case ir.Property():
                yield node
            case ir.Call():
                yield node.helper
            case ir.Perform():
                yield node.procedure
