"""Renames the elements of unordered sorts, as symmetry reduction does."""

import itertools
from collections.abc import Mapping
from dataclasses import fields, is_dataclass
from typing import Any

from ionian.language.values import elements
from ionian.language.values.records import record_of
from ionian.platforms.time_limit import poll
from ionian.spec.language import IonianError, Map, Protocol, Seq, Sort, State, Window
from ionian.spec.quorums import symmetric

type Permutation = Mapping[Sort, Sort]


def permute(value: Any, mapping: Permutation) -> Any:
    """A value or a state, with the elements of unordered sorts replaced as the mapping says."""
    match value:
        case Sort():
            return mapping.get(value, value)
        case State():
            return State(
                tuple(n for n, _ in value.items()),
                tuple(permute(v, mapping) for _, v in value.items()),
            )
        case Map():
            moved = {permute(k, mapping): permute(v, mapping) for k, v in value.items()}
            # Keep the order of the keys: a map's hash depends on it.
            found = Map({k: moved[k] for k, _ in value.items()})
            found.freeze()
            return found
        case frozenset():
            return frozenset(permute(v, mapping) for v in value)
        case Seq() | Window():
            return type(value)(
                value.index, int(value.after), tuple(permute(e, mapping) for e in value.entries)
            )
        case _ if is_dataclass(value) and not isinstance(value, type):
            return record_of(
                type(value), (permute(getattr(value, f.name), mapping) for f in fields(value))
            )
        # A tuple within a state is a dataclass too, and has kept its class above.
        case tuple():
            return tuple(permute(v, mapping) for v in value)
        case _:
            return value


def permutations(protocol: Protocol) -> list[Permutation]:
    """All permutations of the unordered sorts, except the identity.

    Raises IonianError if the protocol is not symmetric under them.
    """
    choices: list[list[dict[Sort, Sort]]] = []
    for name, sort in protocol.sort_names().items():
        if not issubclass(sort.cls, Sort) or name not in protocol.scope.sizes:
            continue
        size = protocol.scope.sizes[name]
        system = protocol.quorum_systems.get(name)
        if system is not None and not symmetric(system, size):
            raise IonianError(
                f"symmetry: the quorum system of `{name}` is not symmetric; "
                "check without symmetry, or with majorities"
            )
        members = elements(sort.cls, size)
        choices.append([])
        for order in itertools.permutations(members):
            poll()  # a dozen nodes have half a billion
            choices[-1].append(dict(zip(members, order, strict=True)))
    combined = [
        {k: v for part in parts for k, v in part.items()} for parts in itertools.product(*choices)
    ]
    return [mapping for mapping in combined if any(k is not v for k, v in mapping.items())]
