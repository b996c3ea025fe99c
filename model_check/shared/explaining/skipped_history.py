"""Finds the history that a user's action has left out, although a shipped helper would record it.

A new way to commit that raises `commit_index` by itself violates State Machine Safety at once, only
because `committed` lacks the entry. The counterexample alone suggests a bug in the protocol.
"""

from __future__ import annotations

from dataclasses import dataclass

from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import ir
from ionian.spec.language.errors import is_shipped, short_path
from ionian.spec.language.introspection.parse_record import reading_of


@dataclass(frozen=True)
class SkippedHistory:
    """An assignment in an action, and the history that an inline helper sets with that variable."""

    action: str
    store: ir.Store
    helper: ir.Procedure
    history: tuple[str, ...]

    def __str__(self) -> str:
        # Only the user knows the purpose of the step: it may just copy what another has decided.
        name, variable = self.helper.name, self.store.variable
        arguments = ", ".join(parameter for parameter, _ in self.helper.parameters)
        return (
            f"{short_path(self.store.place.file)}:{self.store.place.line}: {self.action} sets "
            f"{variable}, but not the history that {name} sets with it: {', '.join(self.history)}. "
            f"If it is a step of the same kind, call self.{name}({arguments}) instead."
        )


def skipped_history(trace: Trace) -> SkippedHistory | None:
    """Such an assignment in the last step of a run, if the violated claim reads both variables."""
    if trace.origin.protocol is None or not trace.steps or trace.loop is not None:
        return None
    spec = type(trace.origin.protocol)
    actions = (a for a in spec.ir.actions if a.name == trace.steps[-1][0].action)
    claims = (p for p in spec.ir.properties if p.name == trace.violates)
    action, claim = next(actions, None), next(claims, None)
    if action is None or claim is None:
        return None
    own = [s for s in ir.walk(action) if isinstance(s, ir.Store) and not is_shipped(s.place.file)]
    read = ir.reads(claim.body)
    history = [v.name for v in spec.ir.variables if v.kind == "history" and v.name in read]
    for helper in reading_of(spec).inline_steps:
        written = set[str]().union(*map(ir.written, helper.body))
        skipped = tuple(name for name in history if name in written - ir.written(action))
        for store in own:
            if skipped and store.variable in written & read:
                return SkippedHistory(action.name, store, helper, skipped)
    return None
