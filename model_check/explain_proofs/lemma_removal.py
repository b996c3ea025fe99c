"""A proof without some of its lemmas, for `prove --without LEMMA`."""

from collections.abc import Callable, Collection

from ionian.language.protocol import joined_class
from ionian.spec.language import Protocol


def without_lemmas(load: Callable[[], type[Protocol]], lemmas: Collection[str]) -> type[Protocol]:
    """A class that neither proves nor assumes these lemmas."""
    proof = load()
    settings = {
        "dropped_lemmas": (*proof.dropped_lemmas, *lemmas),
        "theorems": tuple(name for name in proof.theorems if name not in lemmas),
        "optional_parts": vars(proof).get("optional_parts", ()),
    }
    return joined_class(proof, (proof,), settings)
