"""Makes a translation refuse every kind of IR node that it was not written for.

Translations have shortcuts and default cases, which a new kind of node would pass unseen. So each
names the kinds that it knows, and checks the whole spec before it begins.
"""

from collections.abc import Callable

from ionian.language import ir

STATEMENTS = frozenset(
    {ir.Require, ir.Let, ir.Store, ir.Insert, ir.Remove, ir.ForEach, ir.If, ir.Perform},
)
DOMAINS = frozenset(
    {ir.SortDomain, ir.SetDomain, ir.IndexDomain, ir.QuorumDomain, ir.SubsetDomain, ir.TypeDomain},
)
_PROPERTIES = ("invariant", "action_property", "witness", "may_end", "constraint", *ir.TEMPORAL)


def refuse_unknown_kinds(
    protocol: ir.ProtocolIR,
    translation: str,
    knows: Callable[[type], bool],
) -> None:
    """Raise SpecError at the first unknown node. `knows` is asked about kinds of expressions."""

    def check(node: object, place: ir.Place) -> None:
        for item in ir.walk(node):
            kind = type(item)
            if isinstance(item, ir.Expr | ir.Statement) and item.place.file:
                place = item.place
            if isinstance(item, ir.Expr) and not knows(kind):
                raise place.error(_message(translation, kind.__name__))
            if isinstance(item, ir.Statement | ir.Domain) and kind not in STATEMENTS | DOMAINS:
                raise place.error(_message(translation, kind.__name__))

    for action in (protocol.init, *protocol.actions):
        check(action, action.place)
    for prop in protocol.properties:
        if prop.kind not in _PROPERTIES:
            raise prop.place.error(_message(translation, f"@{prop.kind}"))
        check(prop, prop.place)
    for mapping in protocol.refinements:
        for _, value in mapping.assignments:
            check(value, mapping.place)


def _message(translation: str, kind: str) -> str:
    return f"`{kind}` has no translation to {translation}; use `ionian check --engine interpreter`"
