"""Joins the records with the shipped proofs, and with the marks of their rules."""

from functools import partial

from ionian.language import ir
from ionian.language.values import rule_id
from ionian.model_check.explain_proofs.property_summary import Places, PropertyCard
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.proofs import shipped_proof
from ionian.shipped_proofs.properties import recorded_base, records_of
from ionian.shipped_proofs.rules.card import code_of
from ionian.shipped_proofs.rules.excerpts import guards
from ionian.spec.language import Protocol


def property_cards(protocol: type[Protocol]) -> dict[str, PropertyCard]:
    """The cards of a class's properties, by name. They are about Raft or Paxos, not a variant."""
    spec = recorded_base(protocol)
    if not spec:
        return {}
    proof = shipped_proof(spec)
    hints, places = read_hints(proof), partial(_places, proof)
    return {r.name: PropertyCard(spec, proof, r, hints, places) for r in records_of(protocol)}


def _places(proof: type[Protocol], rule: str) -> Places:
    return Places(
        [ir.Place(str(found.file), found.line, 1) for found in guards(proof, rule_id(rule))],
        [ir.Place(str(found.file), found.line, 1) for found in code_of(proof, rule)],
    )
