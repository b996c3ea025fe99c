"""What the searches for witnesses and for evidence share: smaller scopes, and a cache of failures.

A run that a smaller scope has found counts only once the requested scope has replayed it.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ionian.language.declarations.scope_sizes import kind_names
from ionian.model_check.explore.common.contract import Figures, Options, Stopped
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.platforms import cache
from ionian.spec.language import IonianError, Protocol, Scope
from ionian.version import __version__

_FOLDER = "searched"


def in_scopes(protocol: Protocol, limits: Iterable[Mapping[str, int]]) -> Iterator[Protocol]:
    """The spec with its sorts cut to some sizes, in each distinct scope that it allows."""
    own, sorts, seen = protocol.scope.sizes, protocol.sort_names(), set[Scope]()
    for limit in limits:
        cut = {name: min(own[name], limit[name]) for name in own if name in sorts and name in limit}
        sizes = {**own, **cut}
        with suppress(IonianError):  # the spec names an element that the scope lacks
            smaller = protocol
            if sizes != own:
                kept = {name: sizes[name] for name in sizes if name not in kind_names(protocol.ir)}
                smaller = type(protocol)(Scope(**kept), without=tuple(protocol.without))
            if smaller.scope not in seen:
                seen.add(smaller.scope)
                yield smaller


def only_for_a_run(options: Options) -> Options:
    """The options of a search whose HOLDS nobody relies on."""
    aside = replace(options, times_preparation=True, save=None, progress=None)
    return replace(aside, only_violations=True, certify=False)


def end_if_cut_short(found: Figures) -> None:
    """Pass on Ctrl-C or a limit of the user. Such a failure says nothing, so it is not cached."""
    if found.stopped == "interrupted":
        raise KeyboardInterrupt
    if found.stopped not in ("", EFFORT_SPENT):
        raise Stopped(found.stopped)


class Memo:
    """The cached outcome of some counted searches, which depends only on the request."""

    def __init__(self, request: Request, *subject: object) -> None:
        protocol = request.protocol
        asked = replace(only_for_a_run(request.options), workers=1, max_time=None, max_memory=None)
        about = spec_digest(protocol.ir, asked, subject), __version__
        # A system of quorums may be any function, and has no digest.
        self._is_kept = not protocol.quorum_systems and request.start is None
        self._key = repr((about, protocol.scope, sorted(protocol.without)))

    def read(self) -> Any:
        """The JSON value that was written for the same request; None if there is none."""
        return json.loads(cache.read(self._key, _FOLDER) or "null") if self._is_kept else None

    def write(self, value: object) -> None:
        """Keep a JSON value."""
        if self._is_kept:
            cache.write(self._key, json.dumps(value).encode(), _FOLDER)
