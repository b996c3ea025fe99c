"""Sends the work and the results of a check between processes, with the spec and its runs.

Python finds a class by its name, and that of a notebook or a question has none to find. So the spec
and its bases go by their positions, and a protocol by its scope. A fork has these classes already.
A spawned process loads them again, and refuses to work if they are no longer the same.
"""

import ast
import io
import pickle
from dataclasses import dataclass
from functools import cached_property
from typing import Any, override

from ionian.language.execution.states import OverflowedState
from ionian.language.values import Map
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.shared.loading.conditions import Claim, claims_of, with_claims
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import spec_reference
from ionian.spec.language import Protocol, Scope


@dataclass(frozen=True)
class SpecPickling:
    """The pickles for the check of one spec. Each method may raise any exception."""

    spec: type[Protocol]

    def dumps(self, value: object) -> bytes:
        """Raises for a value that would not arrive as it is."""
        _Pickler(data := io.BytesIO(), self.spec).dump(value)
        return data.getvalue()

    def loads(self, data: bytes) -> Any:
        """The value that a process of the same check has sent."""
        return _Unpickler(io.BytesIO(data), self.spec).load()

    @cached_property
    def source(self) -> SpecSource:
        """What a spawned process needs."""
        return SpecSource(spec_reference(self.spec), claims_of(self.spec), _digest(self.spec))


@dataclass(frozen=True)
class SpecSource:
    """Where a spec comes from."""

    reference: str
    claims: tuple[Claim, ...]
    digest: str

    def load(self) -> SpecPickling:
        """Raises if the spec has no file, or if the user has edited that since the check began."""
        spec = with_claims(find_protocol(self.reference), self.claims)
        if _digest(spec) != self.digest:
            raise pickle.UnpicklingError(f"{self.reference} has changed")
        return SpecPickling(spec)


def _digest(spec: type[Protocol]) -> str:
    """The IR lacks the settings, and the helpers that only a recovery or a lemma calls."""
    trees = (vars(base).get("syntax_tree") for base in spec.__mro__)
    texts = (ast.dump(tree, include_attributes=True) for tree in trees if isinstance(tree, ast.AST))
    return spec_digest(spec.ir, tuple(texts))


class _Pickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO, spec: type[Protocol]) -> None:
        super().__init__(file)
        self._spec = spec

    @override
    def persistent_id(self, obj: object) -> int | None:
        bases = self._spec.__mro__[:-1]
        return bases.index(obj) if isinstance(obj, type) and obj in bases else None

    @override
    def reducer_override(self, obj: object) -> Any:
        if isinstance(obj, Protocol):
            arguments = type(obj), obj.scope, tuple(obj.without)
            if obj.quorum_systems or _protocol(*arguments).ir is not obj.ir:
                raise pickle.PicklingError(f"{obj} is more than its class in a scope")
            return _protocol, arguments
        if isinstance(obj, OverflowedState):
            raise pickle.PicklingError("a state would lose the overflow of its history")
        if type(obj) is Map:
            return _map, (dict(obj.items()),)  # its cached hash is wrong in a spawned process
        return NotImplemented


class _Unpickler(pickle.Unpickler):
    def __init__(self, file: io.BytesIO, spec: type[Protocol]) -> None:
        super().__init__(file)
        self._spec = spec

    @override
    def persistent_load(self, pid: int) -> type:
        return self._spec.__mro__[pid]


def _protocol(spec: type[Protocol], scope: Scope, without: tuple[str, ...]) -> Protocol:
    return spec(scope, without=without)


def _map(entries: dict[object, object]) -> Map[object, object]:
    frozen = Map(entries)
    frozen.freeze()
    return frozen
