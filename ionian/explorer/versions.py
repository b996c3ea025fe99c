"""Lets a reload show the edited spec, and never a mixture of two versions.

Explanations quote the spec's files, and searches load them again. So a page is true only while
those files have the text that was loaded. Python cannot load a module again once others have
imported it, as the proofs do with `spec/raft.py`. So each version has a process of its own: the
first is the server's, and after an edit, the server passes the requests on to a new one.

The new process imports this module before it can report an error. So this module imports no spec.
"""

import asyncio
import linecache
import traceback
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from functools import partial
from multiprocessing.connection import Connection
from typing import TYPE_CHECKING, Any

from ionian.explorer.uploads import Uploads
from ionian.language.element_names import distinct_names
from ionian.language.errors import SpecError, is_shipped, shown_place
from ionian.platforms.children import Child, StartMethod
from ionian.spec.language import IonianError, Protocol

if TYPE_CHECKING:
    from ionian.explorer.site import Site

type Load = Callable[[], Protocol]
"""Builds the protocol of the command line from the present files. It must be picklable."""


@dataclass(frozen=True)
class Asked:
    """A request: the plain parts of its ASGI scope, and its body."""

    scope: dict[str, Any]
    body: bytes


@dataclass(frozen=True)
class Answer:
    """A response."""

    status: int
    headers: dict[str, str]
    body: bytes


@dataclass(frozen=True)
class Outdated:
    """The last word of a version whose files have changed. The next one takes over its uploads."""

    uploads: Uploads


@dataclass(frozen=True)
class Unusable:
    """Why there is no version: an error, and the line of the file that has it."""

    message: str
    line: str = ""


class Versions:
    """Answers each request with the present version of the spec."""

    def __init__(self, site: Site, load: Load) -> None:
        self._first: Site | None = site
        self._later: Child | None = None
        self._load = load
        self._uploads: Uploads = {}
        self._turn = asyncio.Lock()

    async def answer(self, asked: Asked) -> Answer | Unusable:
        """The response. While the spec has an error, each request tries to load it again."""
        async with self._turn:
            while True:
                reply = await self._first.answer(asked) if self._first else self._pass_on(asked)
                if isinstance(reply, Answer):
                    return reply
                self.close()
                if isinstance(reply, Unusable):
                    return reply
                self._uploads = reply.uploads

    def _pass_on(self, asked: Asked) -> Answer | Outdated | Unusable:
        reply: Answer | Outdated | Unusable | None = None
        try:
            if self._later is None:
                self._later = Child(partial(_serve, self._load), StartMethod.SPAWN)
                self._later.pipe.send(self._uploads)
                reply = self._later.pipe.recv()
            if reply is None:
                self._later.pipe.send(asked)
                reply = self._later.pipe.recv()
        except EOFError, ConnectionError:
            return Unusable("the process that runs the spec has ended")
        assert reply is not None, "a process that has loaded the spec answers"
        return reply

    def close(self) -> None:
        """End the present version and its searches."""
        if self._first is not None:
            self._first.close()
        if self._later is not None:
            self._later.stop()
        self._first = None
        self._later = None


def _serve(load: Load, pipe: Connection) -> None:
    """The process of a later version. It first sends None, or why it cannot load the spec."""
    with distinct_names(), suppress(EOFError, ConnectionError):
        uploads = pipe.recv()
        try:
            from ionian.explorer.site import Site  # noqa: PLC0415  # imports the shipped specs

            site = Site(load(), uploads)
        except Exception as error:  # an edited module may raise anything
            pipe.send(_unusable(error))
            return
        pipe.send(None)
        with closing(site), asyncio.Runner() as runner:
            while True:
                pipe.send(runner.run(site.answer(pipe.recv())))


def _unusable(error: Exception) -> Unusable:
    if isinstance(error, SpecError):
        return Unusable(str(error), _line(error.file, error.line))
    if isinstance(error, IonianError):
        return Unusable(str(error))
    if isinstance(error, SyntaxError):
        file = error.filename or ""
        line = error.lineno or 1
        problem = f"Python syntax error: {error.msg}"
    else:
        frames = traceback.extract_tb(error.__traceback__)
        frame = next((f for f in reversed(frames) if is_shipped(f.filename)), frames[-1])
        file = frame.filename
        line = frame.lineno or 1
        problem = f"{type(error).__name__}: {error}"
    return Unusable(f"{shown_place(file, line)}: {problem}", _line(file, line))


def _line(file: str, number: int) -> str:
    return linecache.getline(file, number).strip()
