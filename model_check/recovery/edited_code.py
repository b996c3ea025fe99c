"""Finds the methods that a user has added to a protocol, or edited in it.

A report leads with these, because the guards that refuse the last steps are often inherited.
"""

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.own_code import has_part_of, own_functions
from ionian.language.introspection.parse_record import reading_of
from ionian.language.source import first_line
from ionian.spec.language import Protocol


def edited_methods(protocol: Protocol, first_owner: type) -> list[Definition]:
    """The user's functions that the actions run, and then the user's `init`.

    In a protocol of the user's own, only those count that a variant has added to `first_owner`.
    """
    spec = type(protocol)
    own = own_functions(spec)
    actions = (each for each in reading_of(spec).definitions() if each.kind == "action")
    if not any(is_shipped(action.source.file) for action in actions):
        own = [each for each in own if each.owner and each.owner not in first_owner.__mro__]
    in_steps = (f for f in own if any(has_part_of(a, [f]) for a in protocol.ir.actions))
    return [*in_steps, *(each for each in own if each.kind == "init")]


def is_within(place: ir.Place, method: Definition) -> bool:
    """Whether a place is in the text of a method."""
    last = method.tree.end_lineno or method.tree.lineno
    return place.file == method.source.file and first_line(method.tree) <= place.line <= last
