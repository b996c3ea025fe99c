"""The upper bounds of ordered sorts in formulas.

A proof covers sorts with a greatest element, as every scope has, and sorts without one. In the
formulas, `x + 1` of a greatest element is that element: it is capped
(`language/scope_bounds`).

If intermediate results may exceed a sort (it needs *room*), its Z3 sort is unbounded instead. A
predicate tells the sort's elements from those beyond it, and states and binders have only the
former.

A sequence fits if the sort has its last position. A scope also demands the position after that. So
the formulas allow more steps, which is safe, except where history must be shown to fit.
"""

import itertools
from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.capping import Sums, all_parts_fit
from ionian.language.scope_bounds.conditions import all_of, last_of
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.scope_bounds.steps import explicit
from ionian.language.types import BOOL, SeqType, WindowType, sorts_of


def body_of(protocol: ir.ProtocolIR, action: ir.Action) -> tuple[ir.Statement, ...]:
    """The statements of an action, or of `init`, for formulas."""
    return explicit(protocol, action, Sums.ORDERED).body


def in_scope(holder: ir.Variable | ir.Binder, sorts: Collection[str]) -> ir.Expr:
    """The condition that a variable or a parameter exceeds none of the sorts with these names."""
    held: ir.Expr = ir.Name(type=holder.type, name=holder.name)
    if isinstance(holder, ir.Variable):
        held = ir.Read(type=holder.type, variable=holder.name)
    named = frozenset(sort for sort in sorts_of(holder.type) if sort.name in sorts)
    return all_parts_fit(held, named, Inliner(held))


def as_in_a_scope(node: Any) -> Any:
    """A condition in which a sequence fits only if a position follows its last one."""
    node = with_parts(node, as_in_a_scope)
    if isinstance(node, ir.Fits) and isinstance(node.of.type, SeqType | WindowType):
        following = ir.Neighbour(type=node.of.type.index, of=last_of(node.of), by=1)
        return all_of(node, replace(node, of=following))
    return node


def equal_lengths(protocol: ir.ProtocolIR) -> Iterator[ir.Expr]:
    """Syntactic invariants: sequences that begin empty, and only ever grow together.

    If one such history fits, so does the other. No proof should need a lemma for that.
    """
    blocks = [
        block
        for node in ir.walk_all((protocol.init, *protocol.actions))
        for block in _blocks_of(node)
    ]
    logs = [v for v in protocol.variables if isinstance(v.type, SeqType)]
    changes = {v.name: [_changes_of(v, block) for block in blocks] for v in logs}
    for pair in itertools.combinations(logs, 2):
        one, other = (changes[v.name] for v in pair)
        left, right = (last_of(ir.Read(type=v.type, variable=v.name)) for v in pair)
        is_plain = set(one[0]) == {"empty"} and all(set(each) <= {"append"} for each in one[1:])
        if is_plain and one == other and left.type == right.type:
            yield ir.Compare(type=BOOL, operator="==", left=left, right=right)


def _blocks_of(node: object) -> tuple[tuple[ir.Statement, ...], ...]:
    match node:
        case ir.Action() | ir.ForEach():
            return (node.body,)
        case ir.Perform():
            return (node.procedure.body,)
        case ir.If():
            return node.then, node.otherwise
    return ()


def _changes_of(log: ir.Variable, block: tuple[ir.Statement, ...]) -> list[str]:
    """What the statements of a block itself do to a sequence."""
    found = []
    for statement in block:
        match statement:
            case ir.Store(variable=log.name, value=ir.EmptySeq()):
                found.append("empty")
            case ir.Store(variable=log.name, value=ir.Append(sequence=ir.Read(variable=log.name))):
                found.append("append")
            case ir.Store(variable=log.name):
                found.append("other")
    return found
