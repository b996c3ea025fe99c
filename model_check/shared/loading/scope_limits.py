"""The greatest scopes that a search accepts from Python."""

from ionian.errors import IonianError
from ionian.language import ir
from ionian.language.errors import ScopeError
from ionian.language.protocol import refresh
from ionian.spec.language import Protocol, Scope
from ionian.spec.quorums import majorities

LARGEST_WITH_QUORUMS = 24
"""Such a sort has 2.5 million minimal majorities, which take gigabytes.
The command line stops earlier.
"""


def searchable(spec: Protocol | type[Protocol], scope: Scope | None = None) -> Protocol:
    """A protocol, or a class at a scope. Raises ScopeError if its subsets cannot be listed."""
    if not issubclass(spec if isinstance(spec, type) else type(spec), Protocol):
        raise IonianError(
            f"{spec!r} is not a spec; give a subclass of Protocol, or an object of one"
        )
    refresh(spec)
    given = spec.scope if isinstance(spec, Protocol) else scope or spec.default_scope or Scope()
    systems = spec.quorum_systems if isinstance(spec, Protocol) else {}
    for name, sort in spec.sort_names().items():
        size = given.sizes.get(name, 0)
        if size <= LARGEST_WITH_QUORUMS:
            continue
        votes = (
            sort.name in ir.sorts_with_quorums(spec.ir)
            and systems.get(name, majorities) is majorities
        )
        if votes or sort.name in ir.sorts_with_subsets(spec.ir):
            limit = f"the maximum is {LARGEST_WITH_QUORUMS}"
            raise ScopeError(f"Scope({name}={size}) is too large for any search; {limit}")
    return spec if isinstance(spec, Protocol) else spec(scope)
