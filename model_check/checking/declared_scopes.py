"""Decides whether a violation beyond the scopes that a spec declares fails its check.

A variant with its own `default_scope` is still searched in its parent's scopes. Otherwise a new
counter would hide the bug of Figure 8, which needs four terms. But its author has made no claim
about those scopes: a Paxos for two acceptors may well be wrong with three. So a violation there
fails the check only if the property is inherited and the number of nodes is the declared one. Any
other violation is a warning, and the search continues with what can still fail.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext, suppress
from dataclasses import dataclass
from enum import Enum

from ionian.language import ir
from ionian.language.declarations.scope_lists import declares_scopes
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.loading.conditions import claims_of
from ionian.model_check.shared.loading.specs import SHIPPED
from ionian.model_check.shared.running.trace import Origin, scope_option, shipped_name
from ionian.model_check.shared.words.caveats import TO_SEE_IT, Caveat
from ionian.platforms.progress import without_early_verdict
from ionian.platforms.shell import joined
from ionian.spec.language import Protocol, Scope, ScopeError, SpecError

Search = Callable[[Protocol, tuple[str, ...] | None], Result]
"""Searches one scope for some properties, or with None for all that the user has asked for."""


class Reason(Enum):
    """Why a violation is only a warning."""

    OTHER_NODES = "other_nodes"
    """The scope has another number of nodes than the declared one."""
    OWN_PROPERTY = "own_property"
    """The scope is a parent's, but the property is not."""
    LARGER_SCOPE = "larger_scope"
    """No class has listed the scope: a question has raised one of the declared sizes."""


@dataclass(frozen=True)
class ScopeWarning:
    """A violation, or an error of the spec, beyond the declared scopes."""

    origin: Origin
    reason: Reason
    violated: str
    """The property. Empty for an error, such as a failed assertion."""
    nodes: tuple[int | None, ...]
    """The sizes of the scope that count nodes."""

    def caveat(self) -> Caveat:
        """The warning, with the command that shows its run."""
        protocol = self.origin.protocol
        assert protocol is not None
        declared = (protocol.default_scope or Scope()).sizes
        beyond = " ".join(
            f"{scope_option(name, protocol)} {size}"
            for name, size in self.origin.scope.sizes.items()
            if declared.get(name) != size
        )
        found = f"{self.violated} is violated" if self.violated else "the spec has an error"
        what = f"warning: {found} with {beyond}, beyond the declared scope"
        command = joined([*self.origin.arguments(), *self._question(protocol)])
        return Caveat("skipped", what, (), f"{TO_SEE_IT}ionian check {command}")

    def _question(self, protocol: Protocol) -> list[str]:
        claims = claims_of(type(protocol))
        asked = [claim for claim in claims if self.violated in ("", claim.name)]
        if asked or not self.violated:
            return [word for claim in asked for word in claim.condition.arguments()]
        return ["--property", self.violated]

    def to_json(self) -> dict[str, object]:
        """An entry of the list `scope_warnings` in JSON."""
        found = {"property": self.violated or None, "reason": self.reason.value}
        return {**self.origin.to_json(), **found}


def caveats_of_warnings(warnings: Sequence[ScopeWarning]) -> list[Caveat]:
    """One for each property and number of nodes, although several scopes may have a violation."""
    first: dict[object, ScopeWarning] = {}
    for warning in warnings:
        first.setdefault((warning.violated, warning.nodes), warning)
    return [warning.caveat() for warning in first.values()]


@dataclass(frozen=True, kw_only=True)
class DeclaredScopes:
    """The scopes for which the author of a spec vouches. By default, that is every scope."""

    spec: type[Protocol]
    scopes: tuple[Scope, ...] = ()
    """The default scope, and then those of the author's own list."""
    node_sorts: tuple[str, ...] = ()
    own_properties: frozenset[str] = frozenset()

    @classmethod
    def of(cls, spec: type[Protocol]) -> DeclaredScopes:
        """Those of the nearest class with a `default_scope`, unless that is a shipped spec."""
        classes = spec.__mro__
        author = next(each for each in classes if "default_scope" in vars(each))
        if spec.default_scope is None or shipped_name(author) in SHIPPED:
            return cls(spec=spec)
        bases = classes[classes.index(author) + 1 :]
        parents = [base for base in bases if issubclass(base, Protocol) and _has_a_list(base)]
        inherited = {claim.place for parent in parents for claim in parent.ir.properties}
        own = (claim.name for claim in spec.ir.properties if claim.place not in inherited)
        listed = ScopeList.of(spec).listed_by([each for each in classes if each not in bases])
        return cls(
            spec=spec,
            scopes=(spec.default_scope, *listed),
            node_sorts=node_sorts(parents[0] if parents else spec),
            own_properties=frozenset(own),
        )

    def warning_for(self, result: Result, *, is_listed: bool = True) -> ScopeWarning | None:
        """The warning that takes the place of a result's violation. None if there is none."""
        scope = result.origin.scope
        if result.trace is None or self._covers(scope):
            return None
        if not is_listed:
            reason = Reason.LARGER_SCOPE
        elif self._has_other_nodes(scope):
            reason = Reason.OTHER_NODES
        elif result.property in self.own_properties:
            reason = Reason.OWN_PROPERTY
        else:
            return None
        return ScopeWarning(result.origin, reason, result.property, self._nodes_in(scope))

    def with_declared_nodes(self, scope: Scope) -> Scope:
        """A scope with the declared number of nodes. The declared scope, if the spec refuses it."""
        default = self.scopes[0]
        fixed = (name for name in default.sizes if name not in self.spec.sort_names())
        sizes = {name: default.sizes[name] for name in (*self.node_sorts, *fixed)}
        with suppress(ScopeError):
            return self.spec(scope.replace(**sizes)).scope
        return self.spec().scope

    def search(
        self, protocol: Protocol, search: Search, *, is_listed: bool = True
    ) -> Iterator[Result | ScopeWarning]:
        """Search a scope. Yields its warnings, and then the result for all that can still fail."""
        properties = None
        while True:
            try:
                with nullcontext() if self._covers(protocol.scope) else without_early_verdict():
                    result = search(protocol, properties)
            except SpecError:
                if not (is_listed and self._has_other_nodes(protocol.scope)):
                    raise
                nodes = self._nodes_in(protocol.scope)
                warning = ScopeWarning(Origin.of(protocol), Reason.OTHER_NODES, "", nodes)
            else:
                found = self.warning_for(result, is_listed=is_listed)
                if found is None:
                    yield result
                    return
                warning = found
            yield warning
            if warning.reason is Reason.OTHER_NODES:
                # The same bug may exist with the declared nodes, and must then fail the check.
                scope = self.with_declared_nodes(protocol.scope)
                if ScopeList(self.spec, ()).includes(self.spec().scope, scope):
                    return
                protocol = self.spec(scope, without=tuple(protocol.without))
            else:
                properties = tuple(name for name in result.properties if name != warning.violated)
                if not properties:
                    return

    def _covers(self, scope: Scope) -> bool:
        includes = ScopeList(self.spec, ()).includes
        alike = (each for each in self.scopes if self._nodes_in(each) == self._nodes_in(scope))
        return not self.scopes or any(includes(each, scope) for each in alike)

    def _has_other_nodes(self, scope: Scope) -> bool:
        return not self._covers(scope) and self._nodes_in(scope) != self._nodes_in(self.scopes[0])

    def _nodes_in(self, scope: Scope) -> tuple[int | None, ...]:
        return tuple(scope.sizes.get(name) for name in self.node_sorts)


def node_sorts(spec: type[Protocol]) -> tuple[str, ...]:
    """The sizes that count nodes: `node`, and the unordered sorts with quorums or with own state.

    In a spec without any of these, the members of each unordered sort may be nodes.
    """
    unordered = {name: sort for name, sort in spec.sort_names().items() if not sort.ordered}
    voters = ir.sorts_with_quorums(spec.ir)
    keys = {key for variable in spec.ir.variables for key in variable.keys}
    nodes = (
        name
        for name, sort in unordered.items()
        if name == "node" or sort.name in voters or sort in keys
    )
    return tuple(nodes) or tuple(unordered)


def _has_a_list(spec: type) -> bool:
    return any(map(declares_scopes, spec.__mro__))
