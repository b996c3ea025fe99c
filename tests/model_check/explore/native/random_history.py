"""Random protocols with history that no property reads, each beside the same protocol
without it.
"""

import random
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from random_liveness import Temporal, make_fair
from random_protocols import Generator, at_scope
from random_types import BOOL, NODE, TERM

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search import interpreter
from ionian.spec.language import Protocol, SpecError
from tests.spec_files import load

HISTORY = {
    "count": ("Term", "Term(0)"),
    "trail": ("Seq[Index, Term]", "Seq.empty(Index)"),
    "met": ("Set[Node]", "Set({a})"),
    "odd": ("Map[Node, bool]", "Map({n: False for n in Node})"),
}


def marked(lines: Iterable[str]) -> list[str]:
    """Lines that the protocol without history does not have."""
    return [f"{line}  # history" for line in lines]


class Recording(Generator):
    """Updates of history are placed between the statements."""

    def declarations(self) -> list[str]:
        note = ["    def note(self, t: Term) -> None:", "        self.trail = self.trail.append(t)"]
        return [
            *super().declarations(),
            *marked(f"    {name}: History[{type_}]" for name, (type_, _) in HISTORY.items()),
            *marked(note),
        ]

    def init_body(self) -> list[str]:
        return [
            *super().init_body(),
            *marked(f"self.{name} = {value}" for name, (_, value) in HISTORY.items()),
        ]

    def statement(self, depth: int, loop: str) -> list[str]:
        node, local = loop or self.expr(NODE, 0), self.name("h")
        ways = [[f"self.met |= {{{node}}}"], [f"self.odd[{node}] = not self.odd[{node}]"]]
        if not loop:
            ways += [
                ["self.count += 1"],
                [f"self.note({self.expr(TERM, 0)})"],
                [f"{local} = self.count + 1", f"self.note({local})"],
                [
                    f"if self.count > 0 and {self.expr(BOOL, 0)}:",
                    "    self.count -= 1",
                    "elif len(self.trail) > 0:",
                    "    (self.count) = self.trail.head",
                ],
            ]
        return [*marked(self.pick(ways)), *(super().statement(depth, loop) or ["pass"])]


class TemporalRecording(Recording, Temporal):
    """The same with temporal properties."""


def pairs(seeds: Iterable[int], folder: Path) -> Iterator[tuple[Protocol, Protocol]]:
    """Small protocols without and with their history."""
    for seed in seeds:
        text = (TemporalRecording if seed % 2 else Recording)(random.Random(seed)).protocol()
        try:
            plain = _protocol(re.sub(r".*# history\n", "", text), seed, folder)
        except SpecError:
            continue
        if all(
            interpreter.explore(plain, Options(max_depth=depth)).distinct_states < 40
            for depth in (1, 2, 4, 40)
        ):
            yield plain, _protocol(text, seed, folder)


def _protocol(text: str, seed: int, folder: Path) -> Protocol:
    cls = load(text, folder).P
    make_fair(cls, random.Random(seed))
    return at_scope(cls, random.Random(seed), {"node": 2, "item": 1, "term": 2, "index": 2})
