"""Keeps the abstract runs of each action on disk, since they take longer than a small search.

An entry depends on one action, so after an edit only the edited action runs again. The tables of
dead messages are always rebuilt from the runs. The certificate checker never sees this cache, so a
wrong entry can only get a certificate rejected.
"""

import functools
import json
import time
import zlib
from collections.abc import Callable
from pathlib import Path
from typing import cast

from ionian.folders import folder_of
from ionian.language import ir
from ionian.model_check.explore.prepare.reduction.dead_messages import Runs, receipts
from ionian.model_check.explore.prepare.reduction.receipts import Receipt
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.platforms import cache
from ionian.spec.language import Protocol

WORTH_KEEPING = 0.003
"""A run that takes fewer seconds is not cached."""
_FOLDER = "analysis"


def cached_receipts(protocol: Protocol, messages: frozenset[str]) -> dict[str, tuple[Receipt, ...]]:
    """Like `receipts`, with the runs from the cache."""
    return receipts(protocol, messages, CachedRuns)


class CachedRuns(Runs):
    """Looks each run up before it computes it."""

    def __init__(self, protocol: Protocol, messages: frozenset[str]) -> None:
        super().__init__(protocol, messages)
        spec, sizes = protocol.ir, sorted(protocol.scope.sizes.items())
        self._setting = spec_digest(spec.sorts, spec.variables, sizes, sorted(messages), _code())
        self._actions: dict[int, str] = {}

    def remembered[T](self, action: ir.Action, question: object, run: Callable[[], T]) -> T:
        """The stored answer to a question about an action, or else the result of `run`."""
        description = f"{self._setting} {self._digest(action)} {question!r}"
        if text := cache.read(description, _FOLDER):
            return cast("T", _decoded(json.loads(text)))
        began = time.thread_time()
        found = run()
        if time.thread_time() - began >= WORTH_KEEPING:
            cache.write(description, json.dumps(found, default=_set_as_object).encode(), _FOLDER)
        return found

    def _digest(self, action: ir.Action) -> str:
        """Only the action's own rules count, so `break` reuses the runs of all other actions."""
        if id(action) not in self._actions:
            own = {x.rule for x in ir.walk(action) if isinstance(x, ir.Require | ir.InForce)}
            self._actions[id(action)] = spec_digest(action, sorted(own & self.protocol.without))
        return self._actions[id(action)]


@functools.cache
def _code() -> list[int]:
    """Checksums of the analysis, and of the parts of the language that it calls."""
    root = folder_of("language")
    folders = (Path(__file__).parent, root, root / "ir", root / "scope_bounds")
    files = (file for folder in folders for file in sorted(folder.glob("*.py")))
    return [zlib.crc32(file.read_bytes()) for file in files]


def _set_as_object(members: frozenset[object]) -> dict[str, list[object]]:
    return {"set": list(members)}


def _decoded(value: object) -> object:
    """The tuples and sets that JSON has turned into arrays and objects."""
    if isinstance(value, list):
        return tuple(map(_decoded, value))
    if isinstance(value, dict):
        return frozenset(map(_decoded, value["set"]))
    return value
