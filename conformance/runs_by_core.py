"""Imports the refinement tests of a core on request, so that a command waits for no other's."""

from collections.abc import Iterator, MutableMapping
from importlib import import_module

from ionian.conformance.scenarios.runs import Runs

_CORES = ("raft", "paxos", "multi_paxos")


class RunsByCore(MutableMapping[str, Runs]):
    """The runs of each core, by its name. Listing the names imports none of them."""

    def __init__(self) -> None:
        self._imported: dict[str, Runs | None] = dict.fromkeys(_CORES)

    def __getitem__(self, name: str) -> Runs:
        runs = self._imported[name]
        if runs is None:
            runs = self[name] = import_module(f"ionian.conformance.{name}.scenarios").RUNS
        return runs

    def __setitem__(self, name: str, runs: Runs) -> None:
        self._imported[name] = runs

    def __delitem__(self, name: str) -> None:
        del self._imported[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._imported)

    def __len__(self) -> int:
        return len(self._imported)
