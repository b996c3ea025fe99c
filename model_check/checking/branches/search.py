"""Looks for runs through the branches of a user's code, and says which have none.

A reduction may skip a step without an effect, and with it a branch. So only the plain search, with
or without symmetry, shows that a branch never runs. The body of a `for` is at most "not seen".
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ionian.language.errors import short_path
from ionian.model_check.checking.branches.conditions import Branch, branches_of
from ionian.model_check.checking.branches.probes import Probes
from ionian.model_check.checking.rule_evidence import shipped_runs
from ionian.model_check.checking.stored_runs import replay
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Options, Stopped
from ionian.model_check.explore.common.scope_lists import needs_reductions
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.pipeline import explore
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT
from ionian.model_check.shared.running.width_search import WidthSearch
from ionian.platforms.progress import aside
from ionian.spec.language import IonianError, Protocol, SpecError

_STEPS_FOR_AN_ACTION = 2_000
"""CPython tries this many steps for each action of the spec, in all scopes together."""
_PREPARATION = effort.SECOND // 2
"""The effort of a search before its first state."""


@dataclass(frozen=True)
class MissedBranch:
    """A condition that has not had this outcome."""

    file: str
    line: int
    condition: str
    outcome: bool
    never: bool
    """Whether no run of the searched scopes has it. Else it was only not seen."""

    def __str__(self) -> str:
        outcome = str(self.outcome).lower()
        found = f"never {outcome} in these scopes" if self.never else f"not seen to be {outcome}"
        return f"{self.file}:{self.line}: {self.condition} was {found}"


def missed_branches(
    passed: Sequence[Result], options: Options, seconds: float
) -> list[MissedBranch]:
    """The branches that the scopes of some searches do not run. `seconds` are nominal ones."""
    scopes = [each.origin.protocol for each in passed if each.origin.protocol]
    branches = branches_of(scopes)
    if not branches:
        return []
    probes = Probes(branches)
    with aside("looking for branches that never ran"):
        cheap = [each.origin.protocol for each in passed if not each.is_unaudited]
        with suppress(SpecError):  # the search may have left out a history that is undefined
            for _ in _cheap_runs(probes, list(filter(None, cheap))):
                if not probes.unseen:
                    return []
        never = set(branches)
        if any(map(_needs_reductions, passed)):
            # No search can show "never" then, so compiling the spec for each scope would not pay.
            never, passed = set(), passed[:1]
        try:
            with effort.only((effort.limit(seconds),)):
                for result in passed:
                    never &= _search(probes, result, options)
        except Stopped:
            never.clear()
    return [
        MissedBranch(short_path(b.place.file), b.place.line, b.text, b.outcome, b in never)
        for b in branches
        if b in probes.unseen
    ]


def _cheap_runs(probes: Probes, scopes: Sequence[Protocol]) -> Iterator[None]:
    """Yields after each piece of work. The stored runs of the parent's rules lead deep at once."""
    searches = []
    for protocol in map(probes.watching, scopes):
        searches.append(WidthSearch(protocol))
        for rule, _ in protocol.ir.rules:
            for steps in shipped_runs().get(rule, ())[:1]:
                replay(protocol, steps)
                yield
    while unfinished := [each for each in searches if each.waiting]:
        if sum(each.spent for each in searches) > _STEPS_FOR_AN_ACTION * len(scopes[0].ir.actions):
            return
        search = min(unfinished, key=lambda each: each.spent)
        list(search.expand(search.best()))
        yield


def _needs_reductions(result: Result) -> bool:
    protocol = result.origin.protocol
    return result.eager and protocol is not None and needs_reductions(protocol)


def _search(probes: Probes, like: Result, options: Options) -> set[Branch]:
    """The branches that one scope never runs. A search ends at the first that it finds."""
    protocol = like.origin.protocol
    assert protocol is not None
    asked = Options(
        engine=like.engine,
        symmetry=like.symmetry,
        boxes=_needs_reductions(like),
        rounds=False,
        diagrams=False,
        certify=False,
        properties=(TYPE_INVARIANT,),
        deadlock=False,
        workers=options.workers,
        max_time=options.max_time,
        max_memory=options.max_memory,
    ).with_implied_flags()
    while count := len(probes.unseen):
        effort.spend(_PREPARATION)
        try:
            asserting, asserted = probes.asserting(protocol)
            found = explore(Request(asserting, asked)) if asserted else None
        except IonianError:
            if len(probes.unseen) < count:
                continue
            break  # nothing is known, and the verdict on safety does not depend on it
        if found is not None and found.stopped == "interrupted":
            raise KeyboardInterrupt
        if found is not None and found.stopped:
            raise Stopped(found.stopped)
        is_exhaustive = found is not None and found.found_nothing and not found.eager
        return asserted if is_exhaustive else set()
    return set()
