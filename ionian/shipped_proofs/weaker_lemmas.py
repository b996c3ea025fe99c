"""Adds weaker forms of some shipped lemmas to the proof of an edited spec.

A correct edit may falsify a *strong* lemma, although safety needs only a part of it. The weaker
forms are in a subclass of the shipped proof, whose hints prefer them. So a check proves a strong
lemma only if some obligation needs it.
"""

import importlib
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field

from ionian.language.introspection.marks import kind_within
from ionian.language.introspection.own_code import own_functions
from ionian.language.introspection.parse_record import reading_of
from ionian.language.protocol import joined_class
from ionian.language.unedited import is_unedited
from ionian.model_check.prove.preparation.inheritance import REPLACEABLE
from ionian.shipped_proofs.of_a_spec import shipped_original
from ionian.spec.language import Protocol, SpecError

CLASSES = {
    "raft": "ionian.proofs.raft.weaker:WeakerRaftProof",
    "paxos": "ionian.proofs.paxos.weaker:WeakerPaxosProof",
    "flexible-paxos": "ionian.proofs.paxos.weaker:WeakerPaxosProof",
    "multi-paxos": "ionian.proofs.paxos.multi_paxos.weaker:WeakerMultiPaxosProof",
}
"""For the name of a spec: the class with the weaker lemmas."""


@dataclass(frozen=True)
class WeakerForms:
    """A subclass of a shipped proof, and for each weaker lemma the strong one that implies it."""

    proof: type[Protocol]
    implied_by: Mapping[str, str] = field(compare=False)

    @classmethod
    def of(cls, name: str) -> WeakerForms:
        """Those of a spec in CLASSES."""
        module_name, _, class_name = CLASSES[name].partition(":")
        module = importlib.import_module(module_name)
        return cls(getattr(module, class_name), module.IMPLIED_BY)

    @property
    def weak(self) -> frozenset[str]:
        """The names of the weaker lemmas, and of those that only they use."""
        members = vars(self.proof).items()
        return frozenset(name for name, member in members if kind_within(member) == "lemma")

    @property
    def strong(self) -> frozenset[str]:
        """The names of the lemmas that have a weaker form."""
        return frozenset(self.implied_by.values())


def weaker_forms_for(proof: type[Protocol], *, even_unedited: bool = False) -> WeakerForms | None:
    """None if the class is unedited, lacks a shipped proof, or has its own form of a lemma."""
    name = shipped_original(proof)
    if name not in CLASSES or (not even_unedited and is_unedited(proof.ir.place.file)):
        return None
    if proof.ir is not reading_of(proof).ir:
        return None  # a program has changed the IR, and a new class would lose that change
    try:
        forms = WeakerForms.of(name)
    except SpecError, ImportError:
        return None  # an edit in place has changed something that only these lemmas use
    if not issubclass(proof, forms.proof.__bases__):
        return None
    # Whatever has made the user restate a lemma may also falsify our weaker form of it.
    if any(function.tree.name in forms.strong for function in own_functions(proof)):
        return None
    members = {*dir(proof), *(variable.name for variable in proof.ir.variables)}
    is_taken = any(kind_within(getattr(proof, n, None)) != "lemma" for n in forms.weak & members)
    return None if is_taken else forms


def with_weaker_lemmas(
    load: Callable[[], type[Protocol]],
    dropped: Collection[str] = (),
    *,
    even_unedited: bool = False,
) -> type[Protocol]:
    """A proof with the weaker lemmas, and without the `dropped` ones. Itself if they do not fit."""
    proof = load()
    if (forms := weaker_forms_for(proof, even_unedited=even_unedited)) is None:
        return proof
    # A class that drops a strong lemma may rely on the weaker ones, or on an argument of its own.
    is_in_doubt = not forms.strong.isdisjoint(proof.dropped_lemmas)
    settings = {
        "dropped_lemmas": (*proof.dropped_lemmas, *dropped),
        "theorems": tuple(name for name in proof.theorems if name not in dropped),
        "optional_parts": vars(proof).get("optional_parts", ()),
        REPLACEABLE: forms.strong | forms.weak if is_in_doubt else forms.strong,
    }
    if proof in forms.proof.__bases__:  # the spec was edited where it is
        return joined_class(forms.proof, (forms.proof,), settings)
    bases = (proof,) if issubclass(proof, forms.proof) else (proof, forms.proof)
    try:
        return joined_class(proof, bases, settings)
    except SpecError:
        return proof  # the edit has changed a type or a helper that only these lemmas use
