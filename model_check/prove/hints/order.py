"""The order in which `prove` tries its obligations."""

from collections.abc import Mapping, Sequence

from ionian.language.introspection.own_code import has_part_of, own_functions
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import LEMMAS_ARE_DEFINED, Obligation
from ionian.model_check.prove.solving.prover import Discharge
from ionian.spec.language import Protocol


def in_order(
    protocol: type[Protocol],
    obligations: Sequence[Obligation],
    hints: Mapping[Obligation, Discharge],
) -> list[Obligation]:
    """Those that a user's edit may have broken come first, so that a failure shows early.

    They begin with the quickest. The others will hold as before, and begin with the longest, so
    that no process is left alone with one at the end. In both groups, definedness comes first: Z3
    may spend all its time on a formula that reads a missing entry, and explain nothing.
    """
    spec, own = protocol.ir, own_functions(protocol)
    actions = {each.name for each in (spec.init, *spec.actions) if own and has_part_of(each, own)}
    lemmas = {each.name for each in spec.safety_properties if own and has_part_of(each, own)}

    def rank(obligation: Obligation) -> tuple[bool, bool, bool, int, float]:
        edits = (obligation.action in actions) + (obligation.lemma in lemmas)
        hint = hints.get(obligation)
        seconds = float("-inf") if hint is None else hint.seconds * (1 if edits else -1)
        is_about_values = obligation.lemma == DEFINED
        return obligation != LEMMAS_ARE_DEFINED, not edits, not is_about_values, -edits, seconds

    return sorted(obligations, key=rank)
