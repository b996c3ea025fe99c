"""The ways to run one search: on disk, in parts, and without memory for old states."""

import functools
import pickle
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any
from unittest.mock import patch

from ionian.model_check.explore.choose.methods import METHODS
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.breadth_first.on_disk import SavedExplorer
from ionian.model_check.explore.search.covering.search import CoveringSearch
from ionian.model_check.explore.search.distributed import search
from ionian.model_check.explore.search.distributed.part import Part
from ionian.model_check.explore.search.program import engine
from ionian.spec.language import Protocol

compiled_once = functools.lru_cache(maxsize=8)(engine.Compiled)


def explore(protocol: Protocol, options: Options) -> Outcome:
    """One compiled search without diagrams. Nothing prepares it, or confirms its outcome."""
    assert not options.diagrams, "diagrams need the pipeline"
    if options.boxes:
        return BoxSearch(protocol, options).run()
    if options.save:
        return SavedExplorer(protocol, options).run()
    return (CoveringSearch if options.cover else Explorer)(protocol, options).run()


def source(protocol: Protocol, *, symmetry: bool) -> str:
    """The generated program of a breadth-first search."""
    asked = Options(symmetry=symmetry, diagrams=False)
    return METHODS[Method.STATES].program(normalized(protocol, False), asked)


class Here:
    """A worker group within this process.

    Parts share no objects, as if a network lay between them.
    """

    def __init__(self, protocol: Protocol, options: Options, size: int) -> None:
        with patch.object(engine, "Compiled", compiled_once):
            self.size, self.parts = (
                size,
                [Part(protocol, options, number, size) for number in range(size)],
            )

    def call(
        self, methods: Sequence[str], arguments: Sequence[tuple[Any, ...]], seconds: float
    ) -> list[Any]:
        first, *others = methods
        answers = [
            _sent(getattr(part, first)(*_sent(given)))
            for part, given in zip(self.parts, arguments, strict=True)
        ]
        return (
            Here.call(self, others, list(zip(*answers, strict=True)), seconds)
            if others
            else answers
        )

    def close(self) -> None:
        self.parts = []


def _sent(value: Any) -> Any:
    return pickle.loads(pickle.dumps(value))


def in_parts(
    protocol: Protocol, options: Options, size: int = 2, group: type[Here] = Here
) -> Outcome:
    """A search in parts that deals small levels, too."""
    with patch.object(search, "_FEW", 0), patch.object(engine, "Compiled", compiled_once):
        return search.PartsSearch(
            protocol, options, lambda of_parts: group(protocol, of_parts, size)
        ).run()


@contextmanager
def without_memory() -> Iterator[None]:
    """After each slice, a saved search forgets all fingerprints but those of the current level; it
    always keeps its rows on disk.
    """
    with (
        patch.object(memory, "held", lambda: 1 << 50),
        patch.object(memory, "end_above", lambda limit, needed: None),
    ):
        yield


def answer(found: Outcome) -> dict[str, Any]:
    """All of an outcome that does not depend on how it was found."""
    return {
        name: getattr(found, name)
        for name in vars(Outcome())
        if name not in ("seconds", "compile_seconds", "memory", "fingerprint_bits", "sample")
    }
