"""The searches of all visitors. Each has its own address, and a few run at a time."""

import secrets
import time

from ionian.explorer.search import Search
from ionian.spec.language import IonianError

_MAX_RUNNING = 3
_MAX_KEPT = 256
_ABANDONED = 15.0
"""After so many seconds without a request, a search gives way to one that waits."""


class Searches:
    """The searches by their names. Nothing happens between requests, and a page keeps asking."""

    def __init__(self) -> None:
        self._all: dict[str, Search] = {}
        self._seen: dict[str, float] = {}

    def add(self, search: Search) -> str:
        """Queue a search, and return its name. Nobody else can guess that."""
        if len(self._all) >= _MAX_KEPT:
            self._advance()
            oldest = next((name for name, other in self._all.items() if other.ended), None)
            if oldest is None:
                raise IonianError(f"{_MAX_KEPT} searches are waiting; try again later")
            del self._all[oldest]
            del self._seen[oldest]
        name = secrets.token_hex(8)
        self._all[name] = search
        self._seen[name] = time.monotonic()
        return name

    def get(self, name: str) -> Search | None:
        """A search with its latest progress. None if there is none of this name."""
        if name not in self._all:
            return None
        self._seen[name] = time.monotonic()
        self._advance()
        return self._all[name]

    def _advance(self) -> None:
        """Update the oldest searches that have not ended. The others wait."""
        for search in self._all.values():
            if search.has_begun:
                search.update()
        names = [name for name, search in self._all.items() if not search.ended]
        for name in list(names):
            if len(names) > _MAX_RUNNING and time.monotonic() - self._seen[name] > _ABANDONED:
                self._all[name].cancel("Its page was closed while other searches were waiting.")
                names.remove(name)
        for name in names[:_MAX_RUNNING]:
            self._all[name].update()

    def close(self) -> None:
        """End all processes."""
        for search in self._all.values():
            search.cancel()
