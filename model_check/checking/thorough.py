"""Checks every rung of a spec's ladder: `check --thorough`."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace

from ionian.model_check.explore.common.contract import ending_in_order
from ionian.model_check.explore.common.scope_lists import EXAMPLE, Ladder
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.running.trace import Origin, spec_reference
from ionian.model_check.shared.verdicts.gate import Grounds
from ionian.model_check.shared.verdicts.verdict import EngineResult, as_json
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import IonianError, Protocol, ThoroughScope

_UNREACHED = ("never taken", "never reached", "never possible in this scope")
"""A rung may lack such an action or witness altogether, so `_of_ladder` sums these up itself."""


@dataclass(kw_only=True, repr=False)
class Climb(EngineResult):
    """The results of the rungs, up to the first violation. `origin` is that of the last one."""

    ladder: Ladder
    results: list[Result] = field(default_factory=list)

    @property
    def green(self) -> list[Result]:
        """The results of the rungs that hold."""
        return [result for result in self.results if result]

    @property
    def certified(self) -> bool:
        """Whether the verdict of each scope is certified."""
        return len(self.green) == len(self.ladder.rungs) and all(r.certified for r in self.green)

    def grounds(self) -> Grounds:
        """A rung without a green verdict of its own counts as skipped."""
        green = self.green
        done = {result.origin.scope for result in green}
        skipped = (str(rung.scope) for rung in self.ladder.rungs if rung.scope not in done)
        return Grounds(
            judged=len(green),
            unit="scope",
            checked=tuple(dict.fromkeys(name for result in green for name in result.checked)),
            caveats=(
                *naming("skipped", "not checked", skipped, self.so_far(), "not_green"),
                *self._of_ladder(),
            ),
        )

    def so_far(self) -> str:
        """How many rungs hold."""
        scopes = counted(len(self.ladder.rungs), "scope")
        return f"no violation in {len(self.green)} of {scopes}; the rest is not decided"

    def _of_ladder(self) -> Iterator[Caveat]:
        ladder = self.ladder
        if wrong := [rule for rule in self.origin.without if ladder.showing([rule])]:
            yield Caveat(
                "never_reached", f"the ladder expects a violation without: {ladder.written(wrong)}"
            )
        if ladder.on_no_rung:
            yield Caveat("never_reached", f"no rung tests: {ladder.written(ladder.on_no_rung)}")
        if any(result.certified for result in self.green):  # otherwise `of_spec` has the reason
            others = (
                f"{r.origin.scope} ({r.not_certified})" for r in self.green if r.not_certified
            )
            yield from naming("skipped", "not certified", others)
        reached: dict[str, bool] = {}
        for result in self.green:
            for name, count in result.coverage.items():
                reached[name] = reached.get(name, False) or count.enabled > 0
            for name, depth in result.witnesses.items():
                reached[name] = reached.get(name, False) or depth is not None
        yield from naming(
            "never_reached", "never reached", (name for name in reached if not reached[name])
        )

    def of_spec(self) -> tuple[Caveat, ...]:
        """What limits every rung. One rung makes up for what another lacks."""
        of_rungs = [result.caveats for result in self.green]
        shared: list[Caveat] = []
        for caveat in of_rungs[-1] if of_rungs else ():
            alike = [
                [other for other in others if other.what == caveat.what] for others in of_rungs
            ]
            if not all(alike) or caveat.what in _UNREACHED:
                continue
            names = [
                n for n in caveat.names if all(any(n in c.names for c in some) for some in alike)
            ]
            if names or not caveat.names:
                shared.append(
                    replace(caveat, names=tuple(names), fix="" if caveat.routine else caveat.fix)
                )
        return tuple(shared)

    def to_json(self) -> dict[str, object]:
        """The verdict, and each rung's result as `check` writes it."""
        climbed = zip(self.ladder.rungs, self.results, strict=False)
        rungs = [{"shows": rung.shows, **as_json(result)} for rung, result in climbed]
        return self.select(
            *("verdict", "certified", "stopped", "objection", "seconds", "explanation", "trace"),
            property=self.property or None,
            untested_rules=self.ladder.on_no_rung,
            rungs=rungs,
        )


def climb(
    protocol: Protocol,
    search: Callable[[Protocol], Result],
    ended: Callable[[Climb, ThoroughScope], None] = lambda *_: None,
) -> Climb:
    """Search each rung, without the protocol's removed rules. `ended` is called after each.

    Raises IonianError if the spec has no ladder.
    """
    spec = type(protocol)
    found = Climb(origin=Origin.of(protocol), ladder=Ladder.of(spec))
    if not found.ladder.rungs:
        name = spec_reference(spec)
        raise IonianError(f"{name} has no ladder of scopes; leave out --thorough, or add {EXAMPLE}")
    with ending_in_order(found):
        for rung in found.ladder.rungs:
            result = search(spec(rung.scope, without=tuple(protocol.without)))
            found.results.append(result)
            found.seconds += result.total_seconds
            found.origin = result.origin
            found.trace, found.explanation = result.trace, result.explanation
            found.stopped = result.stopped or found.stopped
            ended(found, rung)
            if result.trace is not None or result.stopped == "interrupted":
                break
    return found
