"""Parses `Recovery(down=...)`, if it names a variable that marks the nodes that are down."""

import re
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare, negated
from ionian.language.types import BOOL, EnumType, SetType, SortType

_FORM = re.compile(r"(not )?(\w+)(?: == (?:\w+\.)?(\w+))?")


@dataclass(frozen=True)
class DownMark:
    """A node is down while a variable has a certain value for it."""

    variable: ir.Variable
    value: bool | str
    """Whether it is a member or has True, or else the name of its member of an enumeration."""

    def __str__(self) -> str:
        name = self.variable.name
        if isinstance(self.value, str):
            return f"{name} == {self.value}"
        return name if self.value else f"not {name}"

    def as_helper(self, nodes: SortType) -> ir.Helper:
        """The condition on one node."""
        node = ir.Name(type=nodes, name="node")
        name = self.variable.name
        type_ = self.variable.value_type
        body: ir.Expr
        if self.variable.keys:
            body = ir.Read(type=type_, variable=name, keys=(node,))
        else:
            body = ir.Member(type=BOOL, element=node, set=ir.Read(type=type_, variable=name))
        if isinstance(type_, EnumType):
            body = compare(body, "==", ir.Const(type=type_, value=type_.members.index(self.value)))
        elif not self.value:
            body = negated(body)
        return ir.Helper("__is_down", ((node.name, nodes),), body, "", self.variable.place)


def possible_marks(spec: ir.ProtocolIR, nodes: SortType) -> list[DownMark]:
    """All marks that the variables of a spec allow."""
    found = []
    for variable in spec.variables:
        type_ = variable.value_type
        is_for_each_node = variable.keys == (nodes,)
        if variable.type == SetType(nodes) or (is_for_each_node and type_ == BOOL):
            found += [DownMark(variable, True), DownMark(variable, False)]
        elif is_for_each_node and isinstance(type_, EnumType):
            found += [DownMark(variable, member) for member in type_.members]
    return found


def read_mark(text: str, spec: ir.ProtocolIR, nodes: SortType) -> DownMark | None:
    """The mark that a text names, if any."""
    match = _FORM.fullmatch(text)
    if match is None:
        return None
    plain = f"{match[1] or ''}{match[2]}" + (f" == {match[3]}" if match[3] else "")
    return next((mark for mark in possible_marks(spec, nodes) if str(mark) == plain), None)
