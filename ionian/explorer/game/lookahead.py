"""Asks the checker whether the task of a level can still be done, without the level's rule.

The checker needs seconds to start, and a step must show at once. So it runs in a process of its
own, and the page's script asks for the answer until there is one. Only a complete search makes a
dead end. If that would take long, the page says nothing, and offers "Show me how".
"""

from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from enum import StrEnum
from functools import lru_cache, partial
from multiprocessing.connection import Connection
from typing import NamedTuple

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.levels import Level
from ionian.language.element_names import distinct_names
from ionian.model_check.checking.check import check
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.loading.conditions import Condition, claims_for, with_claims
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.running.evaluation import successors
from ionian.model_check.shared.running.trace import Trace
from ionian.platforms.children import Child, StartMethod
from ionian.spec.language import IonianError, Protocol

_MAX_SECONDS = 3.0
"""The time for one state, after the checker is compiled."""
_MAX_KEPT = 1024


class Outlook(StrEnum):
    """What the checker has said about a state."""

    PENDING = "pending"
    DEAD_END = "dead end"
    NOT_RULED_OUT = "not ruled out"


def goal_search(protocol: Protocol, level: Level, run: Trace) -> Callable[..., Result]:
    """The search from the end of a run for the witness of a level. It takes `check`'s options."""
    asking, name = _with_witness(protocol, level.witness or f"not {level.breaks}")
    return partial(
        check, asking, start=run, properties=(name,), rule_evidence=False, needs_witnesses=False
    )


@lru_cache(maxsize=32)
def _with_witness(protocol: Protocol, witness: str) -> tuple[Protocol, str]:
    (claim,) = claims_for(type(protocol), [Condition("witness", witness)])
    return instance_like(protocol, with_claims(type(protocol), [claim])), claim.name


def outlook_of(protocol: Protocol, level: Level, run: Trace, seconds: float) -> Outlook:
    """The checker's answer for the end of a run."""
    search = goal_search(protocol, level, run)
    result = search(eager=True, max_time=seconds, times_preparation=False)
    # A search that can take no step gets no passing verdict, but it is complete.
    state = run.states[-1]
    is_stuck = result.trace is None and all(to == state for _, to in successors(protocol, state))
    return Outlook.DEAD_END if result.verdict == "holds" or is_stuck else Outlook.NOT_RULED_OUT


class _Question(NamedTuple):
    level: Level
    address: Address


class Lookahead:
    """The process of the checker, and its answers so far. No method waits for it."""

    def __init__(self, spec: type[Protocol]) -> None:
        self._spec = spec
        self._child: Child | None = None
        self._asked: _Question | None = None
        self._dead_ends = deque[_Question](maxlen=_MAX_KEPT)
        self._others = deque[_Question](maxlen=_MAX_KEPT)

    def known(self, level: Level, address: Address) -> Outlook:
        """The answer for a state. `address` has the level's rule removed."""
        self._receive()
        question = _question(level, address)
        if any(_leads_to(dead_end, question) for dead_end in self._dead_ends):
            return Outlook.DEAD_END
        return Outlook.NOT_RULED_OUT if question in self._others else Outlook.PENDING

    def ask(self, level: Level, address: Address) -> Outlook:
        """The same. If there is no answer yet, the checker begins as soon as it is free."""
        found = self.known(level, address)
        if found is Outlook.PENDING and self._asked is None:
            self._child = self._child or Child(partial(_answer, self._spec), StartMethod.SPAWN)
            self._asked = _question(level, address)
            with suppress(ConnectionError):  # `_receive` notices that the process has ended
                self._child.pipe.send(self._asked)
        return found

    def close(self) -> None:
        """End the process."""
        if self._child is not None:
            self._child.stop()
        self._child = None
        self._asked = None

    def _receive(self) -> None:
        asked = self._asked
        if asked is None or self._child is None:
            return
        try:
            if not self._child.pipe.poll():
                return
            found = self._child.pipe.recv()
        except EOFError, ConnectionError:
            found = Outlook.NOT_RULED_OUT
            self.close()
        (self._dead_ends if found is Outlook.DEAD_END else self._others).append(asked)
        self._asked = None


def _question(level: Level, address: Address) -> _Question:
    return _Question(level, replace(address.cut(address.at), show=()))


def _leads_to(earlier: _Question, later: _Question) -> bool:
    path = earlier.address.path
    return earlier.level == later.level and later.address.path[: len(path)] == path


def _answer(spec: type[Protocol], pipe: Connection) -> None:
    """The process: one answer for each question."""
    behaviours = Behaviours(spec())
    with distinct_names(), suppress(EOFError, ConnectionError):
        while True:
            level, address = pipe.recv()
            protocol = behaviours.protocol(address)
            try:
                pipe.send(outlook_of(protocol, level, behaviours.trace(address), _MAX_SECONDS))
            except IonianError:  # such as a system that forbids the compiled checker
                pipe.send(Outlook.NOT_RULED_OUT)
