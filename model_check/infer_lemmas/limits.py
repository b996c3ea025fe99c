"""Recognizes the specs whose lemmas the search cannot find, so that no report advises it."""

from ionian.language import ir
from ionian.language.types import SeqType, WindowType, closure
from ionian.model_check.infer_lemmas.scopes.sizes import first_scopes
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.spec.language import Protocol


def replicates_logs(protocol: ir.ProtocolIR) -> bool:
    """Whether a spec has several logs, and counts nodes or has quorums of them."""
    maps = [variable.value_type for variable in protocol.variables if variable.keys]
    has_logs = any(isinstance(each, SeqType | WindowType) for each in closure(maps))
    return has_logs and bool(ir.sorts_with_quorums(protocol) or inventory_of(protocol).thresholds)


def changes_members(protocol: ir.ProtocolIR) -> bool:
    """Whether a spec counts majorities of a set, instead of a whole sort."""
    return any(isinstance(node, ir.IsMajority) for node in ir.walk_all(protocol.actions))


def is_too_large(protocol: type[Protocol]) -> bool:
    """Whether a set has too many possible members, even in the first scope."""
    return not first_scopes(protocol)
