"""Which variables an action writes, and for which node, according to the IR."""

from collections.abc import Iterator, Sequence

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.spec.language import Step


def writes(statements: Sequence[ir.Statement]) -> Iterator[tuple[str, str | None]]:
    """All writes, also those in called procedures.

    Each has the variable and the name of its first key.
    """
    for item in (
        item for statement in statements for item in ir.walk(statement, into_helpers=False)
    ):
        if isinstance(item, (ir.Store, ir.Insert, ir.Remove)):
            yield item.variable, _name(item.keys)
        elif isinstance(item, ir.Perform):
            given = dict(
                zip((name for name, _ in item.procedure.parameters), item.arguments, strict=True)
            )
            for variable, key in writes(item.procedure.body):
                yield variable, _name((given[key],)) if key in given else key


def place_of_change(protocol: ir.ProtocolIR, steps: Sequence[Step], variable: str) -> str:
    """The place where the last step that changes a variable does so.

    This is the statement or, if there are several, the part of the step that holds them. The place
    is empty if no step changes the variable.
    """
    act = next(
        (
            act
            for step in reversed(steps)
            if variable in ir.written(act := protocol.action(step.action))
        ),
        None,
    )
    if act is None:
        return ""
    owner: ir.Action | ir.Procedure = act
    while True:
        items = [
            item for statement in owner.body for item in ir.walk(statement, into_helpers=False)
        ]
        stores = [
            item
            for item in items
            if isinstance(item, (ir.Store, ir.Insert, ir.Remove)) and item.variable == variable
        ]
        parts = [
            item.procedure
            for item in items
            if isinstance(item, ir.Perform) and variable in ir.written(item)
        ]
        if len(stores) + len(parts) != 1:
            return shown_place(owner.place.file, owner.place.line)
        if stores:
            return shown_place(stores[0].place.file, stores[0].place.line)
        owner = parts[0]


def _name(keys: Sequence[ir.Expr]) -> str | None:
    return keys[0].name if keys and isinstance(keys[0], ir.Name) else None
