"""Finds the helpers whose bodies first-order formulas do not enter; see `configurations.py`."""

from collections.abc import Iterable, Iterator

from ionian.language import ir
from ionian.language.declarations.configurations import is_configuration
from ionian.language.types import BOOL, SetType, SortType, Type


def is_plain_set(type_: Type) -> bool:
    """Whether a type is a set of a sort's elements."""
    return isinstance(type_, SetType) and isinstance(type_.of, SortType)


def is_opaque(helper: ir.Helper) -> bool:
    """Whether a helper tests the fields of configurations, or returns one fixed configuration."""
    if not (_is_test(helper) or (not helper.parameters and is_configuration(helper.body.type))):
        return False
    if ir.may_lack_value(helper.body) or ir.may_leave_scope(helper.body):
        return False
    return not any(isinstance(node, ir.Read) for node in ir.walk(helper.body))


def _is_test(helper: ir.Helper) -> bool:
    others = [type_ for _, type_ in helper.parameters if not is_configuration(type_)]
    if helper.body.type != BOOL or len(others) == len(helper.parameters):
        return False
    if len(others) > 1 or not all(map(is_plain_set, others)):
        return False
    return any(isinstance(node, ir.Field) for node in ir.walk(helper.body, into_helpers=False))


def translated(nodes: Iterable[object]) -> Iterator[object]:
    """Like `ir.walk_all`, but without the bodies of opaque helpers."""
    stack = list(nodes)[::-1]
    while stack:
        item = stack.pop()
        yield item
        stack.extend(ir.children(item))
        if isinstance(item, ir.Call) and not is_opaque(item.helper):
            stack.append(item.helper.body)
        elif isinstance(item, ir.Perform):
            stack.extend(item.procedure.body)
