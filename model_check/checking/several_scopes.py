"""One verdict for several scopes, for the proof beside them, and for the walks after that.

A violation anywhere is the verdict, also if the proof holds. A broken proof alone does not change
it, because a correct edit can break a proof.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace

from ionian.language.types import elements_of
from ionian.language.unedited import is_unedited
from ionian.model_check.checking.further_walks import FurtherWalks, Walked
from ionian.model_check.checking.proof_outcome import ProofAttempt, ProofOutcome
from ionian.model_check.checking.rule_coverage import untested_in_all
from ionian.model_check.explore.common.contract import Options, ending_in_order
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import LARGER_SCOPES, Result
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT
from ionian.model_check.shared.verdicts.verdict import EngineResult, as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.interrupts import report
from ionian.spec.language import Protocol, Scope

CONTRADICTION = (
    "internal error: Z3 has proved the property that this run violates. The run is right, "
    "because CPython has replayed it; please report this bug of Ionian"
)
NOT_MEANT = "is not meant for this scope"


@dataclass(kw_only=True, repr=False)
class SeveralScopes(EngineResult):
    """The results of a check without sizes. `origin` is the violated scope, if there is one."""

    scope_list: ScopeList
    results: list[Result] = field(default_factory=list)
    """The searches, up to the first violation."""
    excluded: tuple[Scope, ...] = ()
    """The listed scopes that have no initial state."""
    proof: ProofOutcome | None = None
    """None if the spec has no proof, or if it was skipped or not awaited."""
    walked: list[Walked] | None = None
    """None if there were no further walks."""
    violated: Result | None = None

    def add(self, result: Result) -> None:
        """Record a search."""
        self.results.append(result)
        self.note_violation(result)

    def note_violation(self, result: Result) -> None:
        """Make a result's violation the verdict, if it has one."""
        if result.trace is not None:
            self.violated = result
            self.origin = result.origin
            self.trace = result.trace
            self.explanation = result.explanation

    @property
    def passed(self) -> list[Result]:
        """The results of the scopes in which all properties hold."""
        return [result for result in self.results if result]

    @property
    def untested_rules(self) -> tuple[str, ...]:
        """The rules for which none of the passed scopes has evidence."""
        return untested_in_all(self.scope_list, self.passed)

    @property
    def is_proved(self) -> bool:
        """Whether the proof holds."""
        return self.proof is not None and self.proof.is_proved

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """Those of the scopes, and what the proof and the walks leave open."""
        found = super().caveats
        if self.trace is not None:
            return (*self._of_violation(), *found)
        excluded = [self.sizes_of(scope) for scope in self.excluded]
        found += tuple(Caveat("skipped", "excluded by `init`", (each,)) for each in excluded)
        if self.is_proved:
            found = tuple(filter(None, map(_without_larger_scopes, found)))
        return (*found, *self._of_proof(), *self._of_walks())

    def sizes_of(self, scope: Scope) -> str:
        """The options that select a scope."""
        return " ".join(replace(self.origin, scope=scope, without=()).arguments()[1:])

    def what_follows(self) -> str:
        """The part after the searches that a limit or Ctrl-C has ended."""
        return "the proof" if self.walked is None else "the random walks in larger scopes"

    def _of_violation(self) -> Iterator[Caveat]:
        assert self.trace is not None
        if self.proof is not None and self.proof.contradicts(self.trace):
            yield Caveat("assumed", CONTRADICTION)
        if self.origin.protocol is not None:
            yield from way_out(self.origin.protocol)

    def _of_proof(self) -> Iterator[Caveat]:
        proof = self.proof
        if proof is None:
            return
        if not proof.is_proved:
            yield Caveat("skipped", f"not proved: {proof.obstacle}")
            return
        if self.verdict != "holds":
            yield Caveat("assumed", "the proof holds, as it would for a protocol that does nothing")
            return
        checked = dict.fromkeys(name for result in self.passed for name in result.properties)
        others = (name for name in checked if name not in (TYPE_INVARIANT, *proof.properties))
        yield from naming("skipped", "checked, but not proved", others, routine=True)
        yield from naming("switched_off", "not proved with", proof.switched_off, routine=True)
        if proof.assumed:
            yield Caveat("assumed", f"the proof assumes: {'; '.join(proof.assumed)}", routine=True)

    def _of_walks(self) -> Iterator[Caveat]:
        if finished := sum(not each.unfinished for each in self.walked or ()):
            scopes = counted(finished, "further scope")
            what = f"random walks found no violation in {scopes}, which does not rule one out"
            yield Caveat("skipped", what, routine=True)

    def beyond_the_searches(self) -> dict[str, object]:
        """The keys of JSON about the excluded scopes, the proof and the walks."""
        return {
            "excluded_scopes": [dict(scope.sizes) for scope in self.excluded],
            "proof": as_json(self.proof),
            "walked_scopes": as_json(self.walked or []),
        }


def _without_larger_scopes(caveat: Caveat) -> Caveat | None:
    if caveat.what != NOT_COVERED or LARGER_SCOPES not in caveat.names:
        return caveat
    names = tuple(name for name in caveat.names if name != LARGER_SCOPES)
    return replace(caveat, names=names) if names else None


def way_out(protocol: Protocol) -> tuple[Caveat, ...]:
    """For a failure beyond the default scope: the guard that excludes the protocol's scope."""
    spec = type(protocol)
    if spec.default_scope is None or protocol.without or is_unedited(spec.ir.place.file):
        return ()
    meant = spec()
    sorts = meant.sort_names()
    sizes = protocol.scope.sizes
    guards: dict[tuple[bool, bool], str] = {}
    for name, size in meant.scope.sizes.items():
        if sizes.get(name, size) == size:
            continue
        if sort := sorts.get(name):
            count = len(elements_of(sort, meant.context.sizes))
            guards.setdefault((sizes[name] < size, sort.ordered), f"len({sort.name}) == {count}")
        elif name in dict(spec.ir.constants):
            guards.setdefault((False, False), f"self.{name} == {size}")
    if not guards:
        return ()
    # A larger size comes first, and a number of members before a bound.
    guard = guards[min(guards)]
    what = f"if {spec.ir.name} {NOT_MEANT}, add to `init`: require({guard})"
    return (Caveat("assumed", what, routine=True),)


@exclusive
def add_proof(found: SeveralScopes, attempt: ProofAttempt) -> None:
    """Await the proof. After a violation, only note its outcome if that is already known."""
    if found.trace is not None:
        found.proof = attempt.if_known()
    elif found:
        with ending_in_order(found):
            report.raise_deferred()
            found.proof = attempt.finish()


def needs_walks(found: SeveralScopes) -> bool:
    """Whether passing searches leave larger scopes to walks. A spec without a proof must ask."""
    if not found or found.is_proved:
        return False
    if found.proof is None and not found.scope_list.to_walk(found.scope_list.spec().scope):
        return False
    return FurtherWalks(found.results, Options()).has_scopes


@exclusive
def add_walks(
    found: SeveralScopes, options: Options, show: Callable[[float], None] = lambda _: None
) -> None:
    """Walk in larger scopes, with the user's options. `show` receives the share that is done."""
    walks = FurtherWalks(found.results, options)
    found.walked = walks.walked
    with ending_in_order(found):
        if (violated := walks.run(show)) is not None:
            found.note_violation(violated)
