"""Keeps the tables of dead messages in the cache.

With covering, computing them takes longer than the search.
"""

from __future__ import annotations

import ast
import json
import time
import zlib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TypedDict

from ionian.model_check.explore.common import cache
from ionian.model_check.explore.common.spec_digest import spec_digest
from ionian.model_check.explore.prepare.reduction.abstract_values import Free
from ionian.model_check.explore.prepare.reduction.dead_messages import Receipt, receipts
from ionian.spec.language import Protocol, ir
from ionian.spec.language.types import Type, closure

WORTH_KEEPING = 0.1
"""Tables that take fewer seconds to compute are not cached."""


class _Stored(TypedDict):
    """A receipt in JSON. A free value is the digest of its type, then its key."""

    parameters: list[list[str]]
    fields: list[list[str]]
    cells: list[tuple[str, list[list[str]]]]
    axes: Sequence[int]
    table: Sequence[int]
    answers: str


def cached_receipts(protocol: Protocol, messages: frozenset[str]) -> dict[str, tuple[Receipt, ...]]:
    """Like `receipts`. An edit of a property or a comment keeps the tables."""
    description = _description(protocol, messages)
    if text := cache.read(description):
        binders = (b for action in protocol.ir.actions for b in action.parameters)
        used = closure([*(b.type for b in binders), *(v.type for v in protocol.ir.variables)])
        types = {spec_digest(type_): type_ for type_ in used}
        groups = json.loads(text).items()
        return {name: tuple(_loaded(name, r, types) for r in group) for name, group in groups}
    began = time.process_time()
    found = receipts(protocol, messages)
    if time.process_time() - began < WORTH_KEEPING:
        return found
    stored = {name: list(map(_stored, group)) for name, group in found.items()}
    # A set within an answer has no literal. Such tables are rare, and are made again.
    if not any("frozenset" in receipt["answers"] for group in stored.values() for receipt in group):
        cache.write(description, json.dumps(stored).encode())
    return found


def _description(protocol: Protocol, messages: frozenset[str]) -> str:
    """All that the tables depend on: the actions, the scope, the rules, and the analysis itself."""
    folders = (Path(__file__).parent, Path(ir.__file__).parent)
    files = sorted(file for folder in folders for file in folder.glob("*.py"))
    analysis = [zlib.crc32(file.read_bytes()) for file in files]
    asked = sorted(protocol.scope.sizes.items()), sorted(protocol.without), sorted(messages)
    spec = protocol.ir
    return "dead messages " + spec_digest(spec.sorts, spec.variables, spec.actions, asked, analysis)


def _stored(receipt: Receipt) -> _Stored:
    def named(values: Sequence[Free]) -> list[list[str]]:
        return [[spec_digest(value.type), *value.key] for value in values]

    return _Stored(
        parameters=named(receipt.parameters),
        fields=named(receipt.fields),
        cells=[(variable, named(keys)) for variable, keys in receipt.cells],
        axes=receipt.axes,
        table=receipt.table,
        answers=repr(receipt.answers),
    )


def _loaded(variable: str, stored: _Stored, types: Mapping[str, Type]) -> Receipt:
    def free(names: list[list[str]]) -> tuple[Free, ...]:
        return tuple(Free(tuple(key), types[type_]) for type_, *key in names)

    return Receipt(
        variable=variable,
        parameters=free(stored["parameters"]),
        fields=free(stored["fields"]),
        cells=tuple((name, free(keys)) for name, keys in stored["cells"]),
        axes=tuple(stored["axes"]),
        table=tuple(stored["table"]),
        answers=ast.literal_eval(stored["answers"]),
    )
