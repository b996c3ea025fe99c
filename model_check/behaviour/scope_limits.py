"""The greatest scopes that a search accepts from Python."""

from __future__ import annotations

from spec.language import Protocol, Scope, ir
from spec.language.errors import ScopeError
from spec.language.protocol import refresh

LARGEST_WITH_QUORUMS = 20
"""Such a sort has 167,960 least majorities. The command line stops earlier."""


def searchable(spec: Protocol | type[Protocol], scope: Scope | None = None) -> Protocol:
    """A protocol, or a class at a scope. Raises ScopeError if its subsets cannot be listed."""
    refresh(spec)
    given = spec.scope if isinstance(spec, Protocol) else scope or spec.default_scope or Scope()
    listed = ir.sorts_with_quorums(spec.ir) | ir.sorts_with_subsets(spec.ir)
    for name, sort in spec.sort_names().items():
        size = given.sizes.get(name, 0)
        if sort.name in listed and size > LARGEST_WITH_QUORUMS:
            limit = f"the greatest number is {LARGEST_WITH_QUORUMS}"
            raise ScopeError(f"Scope({name}={size}) is too large for any search; {limit}")
    return spec if isinstance(spec, Protocol) else spec(scope)
