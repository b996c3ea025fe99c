"""The labels for the sizes of a scope, in the help and in the explorer."""

from __future__ import annotations

from ionian.model_check.shared.running.trace import scope_option
from ionian.spec.language import Protocol
from ionian.spec.language.types import SeqType


def size_label(protocol: Protocol | type[Protocol], name: str) -> str:
    """What a size counts: "nodes" for the sort `node`, "log entries" for the positions of `log`."""
    sort = protocol.sort_names().get(name)
    if sort is None:  # a constant or a switch
        return name.replace("_", " ")
    for variable in protocol.ir.variables:
        stored = variable.value_type
        if isinstance(stored, SeqType) and stored.index == sort and not variable.channels:
            return f"{variable.name.replace('_', ' ')} entries"
    return scope_option(name).removeprefix("--").replace("-", " ")
