"""Lets a question to the model checker use the names of a spec's proof, such as `choosable`.

A shipped proof is a subclass of its spec. It adds lemmas, helpers and history variables, and no
guard reads these, so it has the same runs. A question that needs one of its names is therefore
asked of the proof. Any other question stays with the spec, which has fewer states.
"""

import difflib
import re
from collections.abc import Sequence

from ionian.language.source import sources_of
from ionian.model_check.shared.loading.conditions import Condition, claims_for, with_claims
from ionian.model_check.shared.running.derived import instance_like
from ionian.spec.language import Protocol, SpecError

_MIN_SIMILARITY = 0.85


def with_names_for(protocol: Protocol, conditions: Sequence[Condition]) -> Protocol:
    """The protocol, or its proof in the same scope if only that knows a name in the conditions."""
    spec = type(protocol)
    try:
        with_claims(spec, claims_for(spec, conditions))
    except SpecError:
        from ionian.shipped_proofs.inherited import with_all_lemmas  # noqa: PLC0415  # imports Z3

        proof = with_all_lemmas(spec)
        own = _names_of(spec)
        known = own | _names_of(proof)
        if any(_meant_by(word, known) - own for word in _words_in(conditions)):
            return instance_like(protocol, proof)
    return protocol  # the check itself reports any mistake in the conditions


def _words_in(conditions: Sequence[Condition]) -> set[str]:
    """A whole condition counts too, because a lemma may be written as `one vote per term`."""
    words = set()
    for condition in conditions:
        parts = re.findall(r"\w+", condition.text)
        words |= {*parts, "_".join(parts).lower().removeprefix("not_")}
    return words


def _meant_by(word: str, known: set[str]) -> set[str]:
    """The word, or the name that it misspells. The error can then suggest a name of the proof."""
    return set(difflib.get_close_matches(word, known, n=1, cutoff=_MIN_SIMILARITY))


def _names_of(spec: type[Protocol]) -> set[str]:
    in_files = (name for source in sources_of(spec) for name in source.names)
    return {*dir(spec), *(variable.name for variable in spec.ir.variables), *in_files}
