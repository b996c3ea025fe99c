"""Checks every rung of a spec's ladder: `check --thorough`."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from model_check.behaviour.gate import Grounds
from model_check.behaviour.trace import Origin, spec_reference
from model_check.behaviour.verdict import EngineResult, as_json
from model_check.explore.check import Result
from model_check.explore.contract import ending_in_order
from model_check.explore.ladder import EXAMPLE, Ladder
from spec.language import IonianError, Protocol, Rung


@dataclass(kw_only=True, repr=False)
class Climb(EngineResult):
    """The results of the rungs, up to the first violation. `origin` is that of the last one."""

    ladder: Ladder
    results: list[Result] = field(default_factory=list)

    def grounds(self) -> Grounds:
        """A rung without a green verdict of its own counts as skipped."""
        green = [result for result in self.results if result.verdict == "holds"]
        done = {result.origin.scope for result in green}
        return Grounds(
            judged=len(green),
            unit="scope",
            checked=tuple(dict.fromkeys(name for result in green for name in result.checked)),
            skipped=tuple(str(rung.scope) for rung in self.ladder.rungs if rung.scope not in done),
        )

    def to_json(self) -> dict[str, object]:
        """The verdict, and each rung's result as `check` writes it."""
        climbed = zip(self.ladder.rungs, self.results, strict=False)
        rungs = [{"shows": rung.shows, **as_json(result)} for rung, result in climbed]
        return self.select(
            *("verdict", "stopped", "objection", "seconds", "explanation", "trace"),
            property=self.property or None,
            untested_rules=self.ladder.on_no_rung,
            rungs=rungs,
        )


def climb(
    protocol: Protocol,
    search: Callable[[Protocol], Result],
    ended: Callable[[Climb, Rung], None] = lambda *_: None,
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
            found.seconds += result.compile_seconds + result.seconds
            found.origin = result.origin
            found.trace, found.explanation = result.trace, result.explanation
            found.stopped = result.stopped or found.stopped
            ended(found, rung)
            if result.trace is not None or result.stopped == "interrupted":
                break
    return found
