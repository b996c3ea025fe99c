"""Traces: behaviours of a protocol from an initial state. Only CPython builds and checks them."""

import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from ionian.errors import InternalError
from ionian.language.declarations.scope_sizes import kind_names
from ionian.model_check.shared.running.evaluation import guarded, successors
from ionian.model_check.shared.words.shown import Shown
from ionian.platforms.shell import joined
from ionian.spec.language import IonianError, Protocol, Scope, State, Step
from ionian.spec.quorums import majorities


@dataclass(frozen=True)
class Origin:
    """All that is needed to build a trace's protocol again.

    `spec` is written as on the command line, and `without` names the removed rules.
    """

    spec: str
    scope: Scope
    without: tuple[str, ...] = ()
    quorums: tuple[tuple[str, str], ...] = ()
    protocol: Protocol | None = field(default=None, compare=False, repr=False)
    """The protocol itself, which describes its steps in words. None until it is built again."""

    @classmethod
    def of(cls, protocol: Protocol) -> Origin:
        """The origin of a protocol's traces."""
        return cls(
            spec_reference(type(protocol)),
            protocol.scope,
            tuple(sorted(protocol.without)),
            quorum_texts(protocol),
            protocol,
        )

    def to_json(self) -> dict[str, Any]:
        """The origin as JSON values. Every result begins with them."""
        return {
            "spec": self.spec,
            "scope": dict(self.scope.sizes),
            "quorums": dict(self.quorums),
            "without": list(self.without),
        }

    def arguments(self) -> list[str]:
        """The origin as arguments of the command line."""
        found = [self.spec]
        for name, size in self.sizes_as_options().items():
            found += [scope_option(name, self.protocol), str(size)]
        for rule in self.without:
            found += ["--without", rule]
        for sort, system in self.quorums:
            found += ["--quorums", f"{sort}={system}"]
        return found

    def sizes_as_options(self) -> dict[str, int]:
        """The sizes that a command needs to select the scope."""
        return {**self.scope.sizes, **dict.fromkeys(self._turned_off(), 0)}

    def _turned_off(self) -> list[str]:
        """The switches that are off, but that a command would turn on by default."""
        if self.protocol is None or self.protocol.default_scope is None:
            return []
        default = self.protocol.default_scope.sizes
        off = (name for name, _ in self.protocol.ir.switches if name not in self.scope.sizes)
        return [name for name in off if default.get(name)]


@dataclass(frozen=True)
class Trace(Shown):
    """A behaviour: its initial state, then steps, each with the state after it.

    `violates` names the violated property, if any.

    `loop` is None for a finite behaviour. Else the steps after state `loop` repeat forever. If
    there are none, the behaviour stays in that state.
    """

    origin: Origin
    initial: State
    steps: tuple[tuple[Step, State], ...] = ()
    violates: str = ""
    loop: int | None = None
    lines: tuple[int, ...] = ()
    """For the run of an implementation, the line of its record that caused each step."""
    abridged: frozenset[str] = field(default=frozenset(), compare=False)
    """For the run of an implementation, the sets of which the states may lack members."""
    unfair: tuple[str, ...] = field(default=(), kw_only=True)
    """The actions whose fairness the loop need not meet, because of `--unfair`."""

    def __repr__(self) -> str:
        return f"Trace({joined(self.origin.arguments())}: {len(self.steps)} steps)"

    @cached_property
    def states(self) -> tuple[State, ...]:
        """All states in order. State N is the one after step N."""
        return (self.initial, *(state for _, state in self.steps))

    def until(self, step: int) -> Trace:
        """The trace up to a step. Raises IonianError if the trace is shorter."""
        if not 0 <= step <= len(self.steps):
            raise IonianError(
                f"step {step} is not in the trace: it has steps 1 to {len(self.steps)} (0 is the "
                "initial state)"
            )
        return Trace(self.origin, self.initial, self.steps[:step], abridged=self.abridged)


def short(result: Any) -> str:
    """The `repr` of a result: what was checked, and the verdict. `to_json` has the rest."""
    found = (
        f"{result.verdict}, {result.property}"
        if getattr(result, "property", "")
        else result.verdict
    )
    return f"{type(result).__name__}({joined(result.origin.arguments())}: {found})"


def switch_option(name: str) -> str:
    """The option for a switch. It counts nothing, so it has no plural."""
    return f"--{name.replace('_', '-')}"


def scope_option(name: str, spec: Protocol | type[Protocol] | None = None) -> str:
    """The option for a sort of the scope, or for a switch of `spec`.

    Sorts have regular plurals: `--nodes`, but `--index` and `--f`.
    """
    if spec is not None and name in (*dict(spec.ir.switches), *kind_names(spec.ir)):
        return switch_option(name)
    option = name.replace("_", "-")
    if re.search(r"(^.|s|x|z|ch|sh)$", option):
        return f"--{option}"
    return f"--{option[:-1]}ies" if re.search(r"[^aeiou]y$", option) else f"--{option}s"


def shipped_name(cls: type) -> str:
    """The name of a shipped spec on the command line. Empty for a class of any other module."""
    if not cls.__module__.startswith("ionian.spec."):
        return ""
    return cls.__module__.removesuffix(".protocol").rpartition(".")[2].replace("_", "-")


def spec_reference(cls: type[Protocol]) -> str:
    """The name of a protocol on the command line.

    A shipped one has a name like `replicated-log`. Others are `path/to/file.py:Class`.
    """
    if name := shipped_name(cls):
        return name
    file = Path(cls.ir.place.file)
    whole, here = Path(os.path.normpath(file.absolute())), Path.cwd()
    return (
        f"{whole.relative_to(here).as_posix() if whole.is_relative_to(here) else file}"
        f":{cls.__name__}{base_suffix(cls)}"
    )


def base_suffix(cls: type[Protocol]) -> str:
    """`@durable-raft` for a variant that is applied to that spec. Empty for any other class."""
    base = getattr(cls, "__over__", "")
    return f"@{base}" if base else ""


def quorum_texts(protocol: Protocol) -> tuple[tuple[str, str], ...]:
    """The quorum systems other than majorities, with their members: `explicit:1/2,3`."""
    found = []
    for name, system in sorted(protocol.quorum_systems.items()):
        size = protocol.scope.sizes[name]
        if system is not majorities and tuple(sets := system(size)) != majorities(size):
            found.append(
                (
                    name,
                    "explicit:" + "/".join(",".join(str(i + 1) for i in sorted(q)) for q in sets),
                )
            )
    return tuple(found)


@dataclass(frozen=True, slots=True, eq=False)
class Visit:
    """A state that a search has found, with the run that led to it."""

    state: State
    depth: int = 0
    before: Visit | None = None
    step: Step | None = None

    def run(self, protocol: Protocol) -> Trace:
        """The run to this state."""
        steps, visit = [], self
        while visit.before is not None and visit.step is not None:
            steps.append((visit.step, visit.state))
            visit = visit.before
        return Trace(Origin.of(protocol), visit.state, tuple(reversed(steps)))


def replay_path(
    protocol: Protocol,
    path: Sequence[int],
    starts: Sequence[State] | None = None,
    seen: Callable[[State], State] = lambda state: state,
) -> Trace:
    """The trace for the path of a search (see `Violation`).

    It begins at one of `starts`, by default the initial states.

    `seen` turns a state into the one that the search used, without dead messages. The positions in
    the path refer to its steps. Raises IonianError if there is no such step: then an engine and
    CPython disagree.
    """
    starts = starts or protocol.initial_states()
    if not path or not 0 <= path[0] < len(starts):
        raise InternalError(
            f"internal error: path {list(path)} starts at none of the {len(starts)} initial "
            "states; please report it with the command"
        )
    steps = []
    state, shown = starts[path[0]], seen(starts[path[0]])
    for number, position in enumerate(path[1:], start=1):
        enabled = list(successors(protocol, shown))
        if not 0 <= position < len(enabled):
            raise InternalError(
                f"internal error: step {number} of path {list(path)} is not enabled under CPython; "
                "please report it with the command"
            )
        step, shown = enabled[position][0], seen(enabled[position][1])
        state = protocol.step(state, step)
        steps.append((step, state))
    return Trace(Origin.of(protocol), starts[path[0]], tuple(steps))


def check_start(protocol: Protocol, start: Trace | None, name: str = "`start`") -> None:
    """Raise IonianError unless the protocol allows the run from whose end a search begins.

    The run may come from another spec or scope, as it does to test a fix.
    """
    if start is None:
        return
    if not isinstance(start, Trace):
        raise IonianError(
            f"{name} must be a run, such as the result of `play` or a check's `trace`"
        )
    if wrong := first_invalid_step(protocol, start):
        its, own = (f"{each.spec} at {each.scope}" for each in (start.origin, Origin.of(protocol)))
        other = f" is a run of {its}, which {own} does not allow" if its != own else ""
        raise IonianError(f"{name}{other}: {wrong}")


def first_invalid_step(protocol: Protocol, trace: Trace) -> str:
    """Why a trace is not a behaviour of the protocol (`step 3 is not a step of the protocol: ...`).

    Empty if it is one.
    """
    if trace.initial not in protocol.initial_states(any_history=True):
        return "state 0 is not an initial state of the protocol"
    state = trace.initial
    for number, (step, after) in enumerate(trace.steps, start=1):
        with guarded(protocol, step, state):
            same = [found for enabled, found in protocol.successors(state) if enabled == step]
        if not same:
            return (
                f"step {number} is not a step of the protocol: "
                f"{step} is not enabled in state {number - 1}"
            )
        if difference := "; ".join(same[0].diff(after)):
            return (
                f"step {number} is not a step of the protocol: "
                f"{step} leads to another state (in the spec -> in the trace: {difference})"
            )
        state = after
    return ""
