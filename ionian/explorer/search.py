"""Searches for the shortest path from a state to a violation.

The search has a process of its own, so it can be cancelled, and the pages stay quick.
"""

from __future__ import annotations

import multiprocessing
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial
from multiprocessing.connection import Connection

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.levels import Sequel
from ionian.language.values import rule_id
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, Experiment, run_experiment
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.children import wait_for
from ionian.platforms.resources import default_workers
from ionian.protocols import rebuild
from ionian.spec.language import IonianError, Protocol, Scope, State, Step

_SPAWN = multiprocessing.get_context("spawn")
_WITHOUT_COMPILER = 3.0
"""The seconds of processor time for which CPython searches before the checker is compiled,
which takes about as long.
"""


@dataclass(frozen=True)
class Ended:
    """The end of a search.

    It has the address of the run that breaks a property. Without such a run, it says what was
    searched.
    """

    found: Address | None
    message: str = ""


class Search:
    """A search that runs.

    `progress` has its latest figures, None while the checker is being compiled. `ended` has its
    result.

    `goal` is the property to break; empty for any. With a `sequel`, the run continues to its end.
    """

    def __init__(
        self, protocol: Protocol, address: Address, goal: str = "", sequel: Sequel | None = None
    ) -> None:
        self.address, self.goal = address, goal
        self.experiment = experiment_for(protocol, address)
        self.began = time.monotonic()
        self.progress: Progress | None = None
        self.ended: Ended | None = None
        self._pipe, theirs = _SPAWN.Pipe(duplex=False)
        # A protocol cannot be sent to a process, but it can be built again there.
        origin = replace(Origin.of(protocol), protocol=None)
        self._process = _SPAWN.Process(
            target=_search,
            args=(origin, address, self.experiment, goal, sequel, theirs),
            daemon=True,
        )
        self._process.start()
        theirs.close()

    @property
    def scope(self) -> Scope:
        """The scope of the search."""
        return (
            self.experiment.scope
            if self.experiment and not (self.address.at or self.goal)
            else Scope(**dict(self.address.sizes))
        )

    @property
    def seconds(self) -> float:
        """The time since the search began."""
        return time.monotonic() - self.began

    def update(self) -> None:
        """Read what the process has sent so far."""
        try:
            while self.ended is None and self._pipe.poll():
                news = self._pipe.recv()
                if isinstance(news, Ended):
                    self.ended = news
                else:
                    self.progress = news
        except (EOFError, ConnectionError):
            self.ended = Ended(
                None,
                "The search has ended without an answer. It may have run out of memory: "
                "choose a smaller cluster.",
            )

    def cancel(self) -> None:
        """End the process."""
        self._process.kill()
        wait_for(self._process)
        self.ended = self.ended or Ended(None, "The search was cancelled.")


def experiment_for(protocol: Protocol, address: Address) -> Experiment | None:
    """The search that is known to show what the removed rule prevents.

    There is one only if a single rule of a shipped spec is removed.
    """
    if len(address.without) != 1 or not type(protocol).__module__.startswith("ionian.spec."):
        return None
    known = EXPERIMENTS.get(protocol.ir.name, ())
    return next((e for e in known if not e.quorums and rule_id(e.rule) == address.without[0]), None)


def _search(
    origin: Origin,
    address: Address,
    experiment: Experiment | None,
    goal: str,
    sequel: Sequel | None,
    pipe: Connection,
) -> None:
    """The process: search, and send figures, then the end."""
    # Ctrl-C is for the server, which ends this process.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    try:
        behaviours = Behaviours(rebuild(origin))
        if experiment is not None and not (address.at or goal):
            protocol = type(behaviours.usual)
            result = _soon(
                lambda engine, progress: (
                    run_experiment(protocol, experiment, default_workers(), progress, engine).result
                ),
                pipe,
            )
        else:
            result = _from_here(behaviours, address, experiment, goal, pipe)
        if sequel is not None:
            # Messages of a leader that has restarted may still do the harm, with no property left
            # to break.
            start = result.trace or behaviours.trace(address).until(address.at)
            result = replace(
                result, trace=play_on(behaviours.protocol(address), start, sequel) or result.trace
            )
        pipe.send(_end(behaviours, address, goal, result))
    except IonianError as error:
        pipe.send(Ended(None, str(error)))


def _from_here(
    behaviours: Behaviours,
    address: Address,
    experiment: Experiment | None,
    goal: str,
    pipe: Connection,
) -> Result:
    """Search from a state.

    The search first stays within the constraints that are known to lead to a violation. Then it
    goes everywhere.
    """
    protocol, start = (
        behaviours.protocol(address),
        behaviours.trace(address).until(address.at) if address.at or address.start else None,
    )

    def search(constraints: tuple[str, ...]) -> Result:
        # No symmetry: it would treat as one the nodes that differ in the present state.
        run = partial(
            check,
            protocol,
            start=start,
            workers=default_workers(),
            constraints=constraints,
            properties=(goal,) if goal else None,
            rule_evidence=False,
        )
        return _soon(lambda engine, progress: run(engine=engine, progress=progress), pipe)

    known = experiment.constraints if experiment is not None else ()
    found = search(known)
    return found if found.trace is not None or not known else search(())


def play_on(protocol: Protocol, trace: Trace, sequel: Sequel) -> Trace | None:
    """A run with the fewest further steps of a sequel's actions that end it.

    None if there are none.
    """
    actions = [protocol.ir.action(name) for name in sequel.actions]
    paths: dict[State, tuple[tuple[Step, State], ...]] = {trace.states[-1]: ()}
    states = list(paths)
    for state in states:
        if sequel.is_over(state):
            return replace(trace, steps=(*trace.steps, *paths[state]))
        for step in (step for action in actions for step in protocol.choices(action, state)):
            after = outcome(protocol, state, step)
            if isinstance(after, State) and after not in paths:
                paths[after] = (*paths[state], (step, after))
                states.append(after)
    return None


def _soon(search: Callable[[str, Callable[[Progress], None]], Result], pipe: Connection) -> Result:
    """Search with CPython for some seconds, because it starts at once.

    If that is not enough, compile the checker.
    """
    began = time.process_time()

    def send(now: Progress) -> None:
        pipe.send(now)
        if time.process_time() - began > _WITHOUT_COMPILER:
            raise KeyboardInterrupt  # which ends a search cleanly

    found = search("interpreter", send)
    if found.stopped != "interrupted":
        return found
    pipe.send(None)
    return search("native", pipe.send)


def _end(behaviours: Behaviours, address: Address, goal: str, result: Result) -> Ended:
    if result.trace is None:
        if result.stopped:
            return Ended(None, f"The search has stopped: {result.stopped}.")
        if result.hidden:
            return Ended(None, f"The search is inconclusive: {result.hidden}.")
        what = "The task cannot be done" if goal else "No safety property can break"
        return Ended(
            None,
            f"{what} from here. "
            f"The checker has tried all {counted(result.distinct_states, 'state')} that "
            "can follow.",
        )
    found = result.trace
    root = Address(tuple(found.origin.scope.sizes.items()), found.origin.without)
    whole = behaviours.address_of(root, found.initial, (step for step, _ in found.steps))
    return Ended(replace(whole, at=address.at, loop=found.loop))
