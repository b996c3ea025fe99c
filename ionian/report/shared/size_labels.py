"""The labels for the sizes of a scope, in the reports, the help and the explorer."""

from __future__ import annotations

from ionian.model_check.shared.running.trace import Origin, scope_option
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import Protocol
from ionian.spec.language.types import SeqType, SortType


def size_label(protocol: Protocol | type[Protocol], name: str) -> str:
    """What a size counts: "nodes" for the sort `node`, "log entries" for the positions of `log`."""
    sort = protocol.sort_names().get(name)
    if sort is None:  # a constant or a switch
        return name.replace("_", " ")
    if sequence := _sequence_over(protocol, sort):
        return f"{sequence} entries"
    return scope_option(name).removeprefix("--").replace("-", " ")


def scope_in_words(origin: Origin) -> str:
    """Such as "3 nodes, 2 terms, 2 log entries". Constants and switches come last, as "f = 1"."""
    protocol, sizes = origin.protocol, origin.scope.sizes
    sorts = {} if protocol is None else protocol.sort_names()
    words = [_count(protocol, name, sizes[name]) for name in sorts if protocol and name in sizes]
    words += [f"{name} = {size}" for name, size in sizes.items() if name not in sorts]
    return ", ".join(words)


def _count(protocol: Protocol, name: str, size: int) -> str:
    if sequence := _sequence_over(protocol, protocol.sort_names()[name]):
        return counted(size, f"{sequence} entry", f"{sequence} entries")
    singular, plural = name.replace("_", " "), size_label(protocol, name)
    if singular == plural:  # the name has no regular plural
        return f"{counted(size, 'value')} of {singular}"
    return counted(size, singular, plural)


def _sequence_over(protocol: Protocol | type[Protocol], sort: SortType) -> str:
    """The first variable whose positions are of this sort, in words. Empty if there is none."""
    for variable in protocol.ir.variables:
        stored = variable.value_type
        if isinstance(stored, SeqType) and stored.index == sort and not variable.channels:
            return variable.name.replace("_", " ")
    return ""
