"""The searches that CPython runs, with the interface `Search`."""

from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.stages import Cause, Ending, Search, Unsuited, Violated
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.endings import ending_of
from ionian.spec.language import Protocol

_AFTER_FAILED_AUDIT = 10.0
"""The nominal seconds in which the interpreter looks for a violation after an audit has failed."""


def interpreted(protocol: Protocol, options: Options) -> Ending:
    """Breadth-first search that compares whole states."""
    return ending_of(protocol, options, interpreter.explore(protocol, options))


def search_after_audit(search: Search, protocol: Protocol, options: Options) -> Ending:
    """A short search after a failed audit. Only a violation counts, since Ionian has a bug."""
    with effort.beside(effort.limit(_AFTER_FAILED_AUDIT)):
        ending = search(protocol, options)
    if isinstance(ending, Violated):
        return ending
    return Unsuited(Cause.METHOD, "the interpreter finds no violation")
