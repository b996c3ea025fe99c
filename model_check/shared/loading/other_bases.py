"""Applies a user's variant to a more detailed spec than the one that it extends.

`durable-raft` extends `deployed-raft`. So a variant of `deployed-raft` and `durable-raft` can be
the two bases of one class, in which the variant's `super()` reaches the steps of `durable-raft`.
The command line names that class `variant.py@durable-raft`.
"""

import functools
from collections.abc import Callable, Iterable

from ionian.language.introspection.parse_record import until_read_again
from ionian.language.protocol import joined_class
from ionian.spec.language import Protocol, Scope, SpecError

PROOF_LOADERS: dict[str, Callable[[], type[Protocol]]] = {}
"""For each shipped spec with a proof: what loads the proof that a variant's proof then extends.

`proofs/__init__.py` fills this table, and Python runs that file before a class can extend a proof.
"""


def extends_a_proof(cls: type) -> bool:
    """Whether a class has the lemmas or the history of a shipped proof."""
    return any(base.__module__.startswith("ionian.proofs.") for base in cls.__mro__)


def over(cls: type[Protocol], base: type[Protocol], name: str) -> type[Protocol]:
    """A variant, or its proof, over the shipped spec of a name. SpecError if they do not fit."""
    written = [each for each in cls.__mro__ if issubclass(each, Protocol) and _is_shipped(each)]
    if not written or not issubclass(base, written[0]):
        extended = written[0].__name__ if written else "no shipped spec"
        raise cls.ir.place.error(
            f"{cls.__name__} extends {extended}, so it cannot be applied to {name}; "
            f"let it extend {base.__name__}, or a base class of {base.__name__}"
        )
    if base is written[0]:
        return cls
    return _joined(cls, base, name)  # type: ignore[arg-type]  # classes are hashable


def _is_shipped(cls: type[Protocol]) -> bool:
    return cls.__module__.startswith("ionian.spec.")


@until_read_again
@functools.lru_cache(maxsize=16)
def _joined(cls: type[Protocol], base: type[Protocol], name: str) -> type[Protocol]:
    settings: dict[str, object] = {
        "__over__": name,
        "default_scope": _default_scope(cls, base),
        "optional_parts": (*base.optional_parts, *vars(cls).get("optional_parts", ())),
    }
    if extends_a_proof(cls):
        return _joined_proof(cls, base, name, settings)
    # Python would take only the first of two lists. Each class means its own to apply.
    for kind in ("actions", "witnesses", "refinements", "switches"):
        setting = f"dropped_{kind}"
        lists = getattr(base, setting), getattr(cls, setting)
        if all(lists):
            settings |= {setting: _merged(*lists), "is_variant": True}
    return joined_class(cls, (cls, base), settings)


def _joined_proof(
    cls: type[Protocol], base: type[Protocol], name: str, settings: dict[str, object]
) -> type[Protocol]:
    if name not in PROOF_LOADERS:
        raise SpecError(f"{name} has no proof that {cls.__name__} could extend; name another spec")
    proof = PROOF_LOADERS[name]()
    written = next(each for each in cls.__mro__ if each.__module__.startswith("ionian.proofs."))
    for setting in ("theorems", "dropped_lemmas", "counting_facts", "order"):
        added = (item for item in getattr(cls, setting) if item not in getattr(written, setting))
        settings[setting] = _merged(getattr(proof, setting), added)
    specs = (each for each in cls.__mro__ if issubclass(each, Protocol))
    spec = next(each for each in specs if not extends_a_proof(each))
    variants = () if _is_shipped(spec) else (over(spec, base, name),)
    return joined_class(cls, (cls, *variants, proof), settings)


def _merged[T](first: Iterable[T], second: Iterable[T]) -> tuple[T, ...]:
    return tuple(dict.fromkeys((*first, *second)))


def _default_scope(cls: type[Protocol], base: type[Protocol]) -> Scope:
    """The sizes of the base, whose states are more numerous, and those that only the class has."""
    return (cls.default_scope or Scope()).replace(**(base.default_scope or Scope()).sizes)
