"""The variables whose changes lead each row of a run, because the first broken lemma reads them.

As with `--show`, they are set for the time of a report, and not passed through each of its calls.
"""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace

from ionian.model_check.shared.explaining.changes import changes_of, summarized
from ionian.model_check.shared.explaining.columns import Diagram
from ionian.model_check.shared.explaining.leaders import holds_messages
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol

_names: ContextVar[frozenset[str]] = ContextVar("variables shown first", default=frozenset())


@contextmanager
def showing_first(names: Collection[str]) -> Iterator[None]:
    """Show these variables in the runs that are printed meanwhile."""
    token = _names.set(frozenset(names))
    try:
        yield
    finally:
        _names.reset(token)


def with_those_first(found: Diagram, protocol: Protocol, run: Trace) -> Diagram:
    """The table of a run with their changes. Messages and history would bury the steps."""
    plain = (v.name for v in protocol.ir.variables if v.kind != "history" and not holds_messages(v))
    names = _names.get().intersection(plain) - summarized(protocol)
    if not names:
        return found
    rows = [found.rows[0]]
    for row, before, after in zip(found.rows[1:], run.states, run.states[1:], strict=False):
        first = (each for each in changes_of(names, before, after) if each not in row.in_cells)
        rows.append(replace(row, changes=tuple(dict.fromkeys((*first, *row.changes)))))
    omitted = tuple(name for name in found.omitted if name not in names)
    return replace(found, rows=tuple(rows), omitted=omitted)
