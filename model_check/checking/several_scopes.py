"""What the searches of several scopes have found. A violation in any of them is the verdict."""

from dataclasses import dataclass, field, replace

from ionian.language.types import elements_of
from ionian.language.unedited import is_unedited
from ionian.model_check.checking.rule_coverage import untested_in_all
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.verdicts.verdict import EngineResult
from ionian.model_check.shared.words.caveats import Caveat
from ionian.spec.language import Protocol, Scope

NOT_MEANT = "is not meant for this scope"


@dataclass(kw_only=True, repr=False)
class SeveralScopes(EngineResult):
    """The searches of a check without sizes. `origin` is the violated scope, if there is one."""

    scope_list: ScopeList
    results: list[Result] = field(default_factory=list)
    """The searches, up to the first violation."""
    excluded: tuple[Scope, ...] = ()
    """The listed scopes that have no initial state."""

    def add(self, result: Result) -> None:
        """Record a search."""
        self.results.append(result)
        if result.trace is not None:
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
    def caveats(self) -> tuple[Caveat, ...]:
        """Those of the searches, and the scopes that `init` excludes."""
        excluded = () if self.trace else map(self.sizes_of, self.excluded)
        named = (Caveat("skipped", "excluded by `init`", (each,)) for each in excluded)
        return (*super().caveats, *named)

    def sizes_of(self, scope: Scope) -> str:
        """The options that select a scope."""
        return " ".join(replace(self.origin, scope=scope, without=()).arguments()[1:])


def way_out(protocol: Protocol) -> tuple[Caveat, ...]:
    """For a failure beyond the default scope: the guards that exclude the protocol's scope."""
    spec = type(protocol)
    if spec.default_scope is None or protocol.without or is_unedited(spec.ir.place.file):
        return ()
    meant = spec()
    sorts = meant.sort_names()
    sizes = protocol.scope.sizes
    guards = []
    for name, size in meant.scope.sizes.items():
        if sizes.get(name, size) == size:
            continue
        if sort := sorts.get(name):
            count = len(elements_of(sort, meant.context.sizes))
            guards.append(f"require(len({sort.name}) == {count})")
        elif name in dict(spec.ir.constants):
            guards.append(f"require(self.{name} == {size})")
    if not guards:
        return ()
    what = f"if {spec.ir.name} {NOT_MEANT}, add to `init`: {' or '.join(guards)}"
    if guards[1:]:
        what += "; it is unknown which of these sizes the failure needs"
    return (Caveat("assumed", what, routine=True),)
