"""The result of a search, with its grounds for the gate."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ionian.model_check.explore.common.contract import Outcome
from ionian.model_check.explore.confirm import caveats
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.verdict import Bounds, EngineResult
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.shown import Shown
from ionian.spec.language import Scope


@dataclass(kw_only=True, repr=False)
class Result(EngineResult, Outcome, Shown):
    """The result of a check, within `origin.scope` and `bounds`.

    `depth` is the number of steps from an initial state to the deepest level. `witnesses` has the
    depth at which each witness was first reached, or None. `properties` lists what was checked.
    """

    engine: str
    symmetry: bool
    eager: bool
    cover: bool = False
    """Whether covering was used. Depths then count only the steps that do more than send."""
    properties: tuple[str, ...] = ()
    bounds: Bounds = field(default_factory=Bounds)
    ignored: tuple[str, ...] = ()
    """The history variables that did not tell states apart, because no checked property
    reads them.
    """
    needs_history: str = ""
    """A property that fails in a run in which unread history needs a key beyond the scope."""
    checked: tuple[str, ...] = ()
    """The properties or the mapping that count for the gate. The type invariant counts only if it
    was asked for.
    """
    not_checked: tuple[str, ...] = ()
    """The temporal properties that the bounds of the search exclude. The verdict names them."""
    asked_scope: Scope | None = None
    """The scope that the caller named beside the protocol, if any."""

    search = "breadth-first"
    """The order of every search."""
    untested_rules: tuple[str, ...] = ()
    """The rules whose removal shows only in other scopes, according to the spec's ladder."""
    unfair: tuple[str, ...] = ()
    """The actions whose fairness was ignored."""
    is_unaudited: bool = False
    """Whether the audit was left out, because one state would take CPython too long."""
    no_boxes: str = ""
    """Why the search went state by state, although boxes were asked for."""
    proved: tuple[str, ...] = ()
    """The properties that Z3 has proved from the invariants, so that the search left them out."""

    def grounds(self) -> Grounds:
        """What the search did, for the gate."""
        return Grounds(
            judged=self.distinct_states,
            unit="state",
            has_initial_state=self.distinct_states > 0,
            checked=self.checked,
            unjudged=self.endless_ends if self.unjudged is None else 0,
            asked=self.asked_scope or self.origin.scope,
            searched=self.origin.scope,
            caveats=(*caveats.obstacles(self), *self.notes()),
        )

    def notes(self) -> Iterator[Caveat]:
        """The caveats of the search that leave its verdict green."""
        yield from caveats.unreached(self)
        yield from caveats.cut_short(self)
        yield from caveats.runs_beyond(self)
        yield from caveats.never_taken(self)
        yield from caveats.extent(self)
        if self.origin.protocol is not None:
            yield from caveats.unchecked(self, self.origin.protocol)

    def context(self) -> tuple[Caveat, ...]:
        """For an endless counterexample, also what its fairness lacks."""
        if self.trace is None or self.trace.loop is None or self.origin.protocol is None:
            return super().context()
        return (*caveats.fairness_hints(self.origin.protocol), *super().context())

    def so_far(self) -> str:
        """What a search that was stopped has shown."""
        if self.stopped_in_audit:
            return "the search found no violation, but its audit by CPython has not ended"
        return "no violation so far" if self.distinct_states else "nothing was checked yet"

    @property
    def audited_states(self) -> int:
        """The number of states in which CPython has repeated the work of compiled code."""
        return len(self.sample) if self.engine == "native" else 0

    @property
    def collision_chance(self) -> float:
        """The probability of a fingerprint collision, which can hide a state.

        It is 0 if states were compared in full.
        """
        return (
            0.0
            if self.exact
            else min(1.0, self.distinct_states**2 / 2.0 ** (self.fingerprint_bits + 1))
        )

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON values."""
        figures = (
            "distinct_states",
            "generated_states",
            "depth",
            "seconds",
            "compile_seconds",
            "memory",
            "collision_chance",
            "scope_ends",
            "endless_ends",
        )
        asked = (
            "engine",
            "search",
            "symmetry",
            "eager",
            "cover",
            "boxes",
            "loose",
            "no_boxes",
            "diagrams",
            "no_diagrams",
            "depths_are_bounds",
            "ignored",
            "bounds",
            "properties",
        )
        found = (
            "explanation",
            "trace",
            "coverage",
            "witnesses",
            "vacuous",
            "needs_history",
            "proved",
            "warnings",
        )
        gate = (
            "objection",
            "not_checked",
            "unjudged",
            "hidden",
            "audited_states",
            "untested_rules",
        )
        return self.select(
            *asked, "verdict", "stopped", *figures, *found, *gate, property=self.property or None
        )
