"""The digest of all that decides the outcome of a proof, for the key of its cache.

A spec may import any part of its proof, or compute it. So the files of its classes do not suffice,
and each input is hashed by its value. That is more than `spec_digest` reads, which leaves out what
no search needs. The shipped lemmas are slow to load, so only their files are hashed.
"""

import hashlib
import inspect
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import z3

from ionian.folders import PACKAGE, folder_of
from ionian.language.introspection.parse_record import reading_of
from ionian.language.source import read_text
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.spec.language import Protocol, Scope
from ionian.type_hints import annotations_of

_SOURCES = (
    ("model_check", "prove/**/*.py"),
    ("model_check", "shared/**/*.py"),
    ("model_check", "checking/proof_outcome.py"),
    ("language", "**/*.py"),
    ("spec", "**/*.py"),
    ("proofs", "raft/**/*.py"),
    ("proofs", "paxos/**/*.py"),
    ("proofs", "_records/*.hints.json"),
)
_IN_THE_PACKAGE = ("shipped_proofs/*.py", "checks/*proof*.py")
_HINTS = (".hints.json", ".ledger.json")
_NOT_FOR_PROOFS = ("ir", "syntax_tree", "thorough_scopes", "recovery_check", "requires_proof")
_SETTINGS = (
    *(name for name in annotations_of(Protocol) if name not in _NOT_FOR_PROOFS),
    "rests_on",
)
"""A new setting counts as an input, until it is listed above."""


def digest_of_inputs(spec: type[Protocol], proof: type[Protocol]) -> str | None:
    """`proof` is the class with the spec's own lemmas. None if an input has no value."""
    try:
        conditions = [*map(_condition, getattr(proof, "side_conditions", ()))]
    except Exception:  # this runs the user's code, and the prover reports its error
        return None
    digest = hashlib.sha256()
    for text in (*_shipped_texts(), *_own_texts(proof)):
        digest.update(hashlib.sha256(text).digest())
    values = (_values_of(spec), _values_of(proof), tuple(conditions))
    digest.update(spec_digest(values, z3.get_full_version()).encode())
    return digest.hexdigest()


def _values_of(spec: type[Protocol]) -> tuple[object, ...]:
    whole = spec.ir
    reading = reading_of(spec)
    return (
        whole,
        whole.counting_facts,
        whole.switches,
        tuple(each.uses for each in whole.properties),
        # The inherited lemmas may read a part or call a helper that the spec itself does not.
        reading.whole,
        tuple(reading.helpers.values()),
        reading.inline_steps,
        tuple(_plain(getattr(spec, name, None)) for name in _SETTINGS),
    )


def _plain(value: object) -> object:
    """A setting in a form that has the same text in every process."""
    if isinstance(value, set | frozenset):
        return tuple(sorted(map(repr, value)))
    if isinstance(value, tuple | list):
        return (type(value).__name__, *map(_plain, value))
    return repr(value) if isinstance(value, Scope) else value


def _condition(condition: Callable[[], z3.BoolRef]) -> tuple[str, str]:
    """A solver also prints the declarations. A formula may hold for integers, and not for reals."""
    printer = z3.Tactic("skip").solver()
    printer.add(condition())
    return condition.__name__, printer.sexpr()


def _shipped_texts() -> Iterator[bytes]:
    for top, pattern in _SOURCES:
        yield from (file.read_bytes() for file in sorted(folder_of(top).glob(pattern)))
    for pattern in _IN_THE_PACKAGE:
        yield from (file.read_bytes() for file in sorted(PACKAGE.glob(pattern)))


def _own_texts(proof: type[Protocol]) -> Iterator[bytes]:
    """An outcome names lines of these files, and has the warnings about their hints."""
    for base in proof.__mro__[:-1]:
        with suppress(TypeError, OSError):  # a class in a notebook has no file
            file = Path(inspect.getfile(base))
            yield read_text(str(file)).encode()
            for other in sorted(file.parent.iterdir()):
                if other.name.startswith(file.stem) and other.name.endswith(_HINTS):
                    yield other.read_bytes()
