"""Looks for a violation in larger scopes, if a spec holds in the listed ones but is not proved.

The spec's list says where to walk. Without such entries, each size is raised by one, and the walks
get as much effort as the searches have had. The same goes for a size that no entry raises, such as
a variant's new sort. A switch that no entry turns on gets the same walks while it is on. Walks that
find nothing prove nothing, and are cached.
"""

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace

from ionian.model_check.checking.scope_plan import nearest_allowed, with_switch
from ionian.model_check.checking.smaller_searches import Memo
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Options, Stopped, Violation, time_is_up
from ionian.model_check.explore.common.cost import price_of_state
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.verdict import Bounds, confirm, properties_of
from ionian.platforms.interrupts import report
from ionian.spec.language import Protocol, Scope, ThoroughScope

EFFORT_PER_SECOND = 6.0
"""The nominal seconds of walks that two cores take in about one second."""
DEFAULT_SECONDS = 5.0
_UNLISTED_EFFORT = (2.0, 20.0)
"""The least and the most nominal seconds for a scope that the spec does not list."""


@dataclass(frozen=True)
class Walked:
    """The walks in one scope, which have found no violation."""

    origin: Origin
    constraints: tuple[str, ...]
    walks: int
    unfinished: str = ""
    """Why not all walks were taken."""

    def to_json(self) -> dict[str, object]:
        """An entry of the list `walked_scopes` in JSON."""
        return {
            "scope": dict(self.origin.scope.sizes),
            "constraints": list(self.constraints),
            "walks": self.walks,
            "stopped": self.unfinished,
        }


@dataclass
class FurtherWalks:
    """The walks of one check.

    `options` are the user's: the properties, constraints, depth, workers and limits.
    """

    searches: Sequence[Result]
    options: Options
    seed: int = 0
    switches: Sequence[str] = ()
    only_switched: bool = False
    """Whether the spec is proved while these switches are off."""
    walked: list[Walked] = field(default_factory=list)
    """It is also complete after Ctrl-C or a limit."""

    @property
    def has_scopes(self) -> bool:
        """False if `init` allows no scope that has not been searched."""
        return any(self._chosen())

    def run(self, show: Callable[[float], None] = lambda _: None) -> Result | None:
        """The result of a scope in which a walk finds a violation. Raises Stopped at a limit."""
        from ionian.model_check.explore.search.walks import on_their_own  # noqa: PLC0415  # it loads LLVM

        scopes = [on_their_own.WalkedScope(*each) for each in self._chosen()]
        memos = [
            Memo(Request(each.protocol, each.options), "walks", each.effort, self.seed)
            for each in scopes
        ]
        for scope, memo in zip(scopes, memos, strict=True):
            if walks := memo.read():
                scope.walks = walks
                scope.finished_jobs = scope.jobs
        limit = self.options.max_time
        began = time.monotonic()

        def poll(share: float) -> None:
            report.raise_deferred()
            # The scopes take turns, so they share their time.
            if limit is not None and time.monotonic() - began > limit * len(scopes):
                raise Stopped(time_is_up(limit))
            show(share)

        try:
            run = on_their_own.walk(scopes, self.options, poll, self.seed)
        finally:
            for scope, memo in zip(scopes, memos, strict=True):
                if scope.is_finished:
                    memo.write(scope.walks)
                unfinished = "" if scope.is_finished else scope.obstacle or "not finished"
                origin = Origin.of(scope.protocol)
                self.walked.append(
                    Walked(origin, scope.options.constraints, scope.walks, unfinished)
                )
        return None if run is None else self._result_of(run, time.monotonic() - began)

    def _chosen(self) -> Iterator[tuple[Protocol, Options, float]]:
        """Each scope with the options and the effort of its walks."""
        first = self.searches[0].origin.protocol
        assert first is not None
        spec = type(first)
        seen = set[object]()
        for scope, entry, nominal in self._with_switches(first):
            protocol = spec(scope, without=tuple(first.without))
            known = {each.name for each in protocol.ir.properties}
            named = (*self.options.constraints, *entry.constraints)
            constraints = tuple(name for name in dict.fromkeys(named) if name in known)
            asked = self.options.properties
            checked = tuple(name for name in properties_of(protocol) if not asked or name in asked)
            is_searched = any(each and each.origin.scope == scope for each in self.searches)
            if not is_searched and (scope, constraints) not in seen:
                seen.add((scope, constraints))
                options = replace(self.options, properties=checked, constraints=constraints)
                yield protocol, options, nominal

    def _with_switches(self, first: Protocol) -> Iterator[tuple[Scope, ThoroughScope, float]]:
        entries = [
            (nearest_allowed(first, entry.scope, first.scope), entry, nominal)
            for entry, nominal in self._entries(first)
        ]
        for scope, entry, nominal in entries:
            if not self.only_switched or any(switch in scope.sizes for switch in self.switches):
                yield scope, entry, nominal
        for switch in self.switches:
            if any(switch in scope.sizes for scope, _, _ in entries):
                continue
            for scope, entry, nominal in entries:
                if switched := with_switch(first, scope, switch):
                    yield switched, entry, nominal

    def _entries(self, first: Protocol) -> list[tuple[ThoroughScope, float]]:
        scope_list = ScopeList.of(type(first))
        listed = scope_list.to_walk(type(first)().scope)
        entries = [(each, (each.seconds or DEFAULT_SECONDS) * EFFORT_PER_SECOND) for each in listed]
        covered = [each.scope for each in listed]
        if listed:
            covered += [each.origin.scope for each in self.searches]
        raised = [
            name
            for name, size in first.scope.sizes.items()
            if any(scope.sizes.get(name, 0) > size for scope in covered)
        ]
        states = sum(result.distinct_states for result in self.searches)
        searched = states * price_of_state(first, Options()) / effort.SECOND
        least, most = _UNLISTED_EFFORT
        nominal = min(max(least, searched), most)
        larger = scope_list.one_size_larger(first.scope, skipped=raised)
        return [*entries, *((ThoroughScope(each), nominal) for each in larger)]

    def _result_of(self, run: Trace, seconds: float) -> Result:
        protocol = run.origin.protocol
        assert protocol is not None
        trace, explanation = confirm(protocol, run.violates, run)
        return Result(
            origin=run.origin,
            trace=trace,
            explanation=explanation,
            violation=Violation(run.violates, (), trace, by_walk=True),
            engine="native",
            symmetry=False,
            eager=False,
            properties=self.options.properties or properties_of(protocol),
            bounds=Bounds(max_depth=self.options.max_depth),
            seconds=seconds,
        )
