"""The labels for the sizes of a scope, in the reports, the help and the explorer."""

from ionian.language.types import SeqType, SortType, sorts_of
from ionian.model_check.shared.running.trace import Origin, scope_option
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import Protocol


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
    counts = {}
    if protocol is not None:
        names = (name for name in _sorts_by_first_use(protocol) if name in sizes)
        counts = {name: _count(protocol, name, sizes[name]) for name in names}
    others = (f"{name} = {size}" for name, size in sizes.items() if name not in counts)
    return ", ".join([*counts.values(), *others])


def sizes_in_order(origin: Origin) -> list[str]:
    """The names of a scope's sizes, in the order of `scope_in_words`."""
    sorts = [] if origin.protocol is None else _sorts_by_first_use(origin.protocol)
    sizes = origin.scope.sizes
    return [name for name in dict.fromkeys([*sorts, *sizes]) if name in sizes]


def _sorts_by_first_use(protocol: Protocol) -> list[str]:
    """The first variable of a spec is usually indexed by its nodes, so these come first."""
    sorts = protocol.sort_names()
    types = [part for variable in protocol.ir.variables for part in (*variable.keys, variable.type)]
    used = [name for each in types for name, sort in sorts.items() if sort in sorts_of(each)]
    return list(dict.fromkeys([*used, *sorts]))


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
