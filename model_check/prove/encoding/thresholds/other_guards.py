"""The guards of `init` that may exclude sizes, although they are no assumptions of arithmetic.

`len(faulty) <= f` is one, and so is any guard below an `if`. A proof says nothing about sizes that
have no initial state, so its verdict must state them.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.source import text_at
from ionian.model_check.prove.encoding.environment import Frame, Later
from ionian.model_check.prove.encoding.thresholds.inventory import (
    conjuncts,
    inventory_of,
    is_about_numbers,
    parts_about_sizes,
)
from ionian.model_check.prove.encoding.thresholds.recognizer import NO_NAMES


@dataclass(frozen=True)
class _Context:
    """The branches and loops around a statement."""

    text: str = ""
    has_numbers: bool = False

    def within(self, text: str, has_numbers: bool) -> _Context:
        return _Context(f"{self.text}, {text}", self.has_numbers or has_numbers)


def other_guards(protocol: ir.ProtocolIR, without: Collection[str]) -> list[str]:
    """Each such guard as a sentence, with the conditions under which it is reached."""
    if not inventory_of(protocol).depends_on_sizes:
        return []
    return list(dict.fromkeys(_guards(protocol.init.body, NO_NAMES, _Context(), without)))


def _guards(
    body: tuple[ir.Statement, ...], frame: Frame, context: _Context, without: Collection[str]
) -> Iterator[str]:
    for statement in body:
        match statement:
            case ir.Let(name=name, value=value):
                frame = frame.bind(name, Later(value, frame))
            case ir.Perform(procedure=procedure, arguments=arguments):
                inner = frame.enter(procedure, arguments)
                yield from _guards(procedure.body, inner, context, without)
            case ir.If(condition=ir.Const(value=True), then=then):
                yield from _guards(then, frame, context, without)
            case ir.If(condition=ir.Const(value=False), otherwise=()):
                pass
            case ir.If(condition=test, then=then, otherwise=otherwise):
                for word, block in (("if", then), ("unless", otherwise)):
                    text = f"{word} {_text(test, frame)}"
                    branch = context.within(text, _has_numbers(test, frame))
                    yield from _guards(block, frame, branch, without)
            case ir.ForEach(binder=binder, body=block):
                text = f"in the loop of line {statement.place.line}"
                loop = context.within(text, _has_numbers(binder, frame))
                yield from _guards(block, frame, loop, without)
            case ir.Require(condition=test, rule=rule) if rule not in without:
                if _must_be_stated(test, frame, context):
                    yield f"`init` requires {_text(test, frame)}{context.text}"


def _must_be_stated(guard: ir.Expr, frame: Frame, context: _Context) -> bool:
    if context.text:
        return context.has_numbers or _has_numbers(guard, frame)
    # The verdict already states the parts that are assumptions.
    return any(
        _has_numbers(part.expr, part.frame) and not any(parts_about_sizes(part.expr, part.frame))
        for part in conjuncts(guard, frame)
    )


def _has_numbers(root: object, frame: Frame) -> bool:
    for node in ir.walk(root):
        local = frame.names.get(node.name) if isinstance(node, ir.Name) else None
        if is_about_numbers(node):
            return True
        if isinstance(local, Later) and _has_numbers(local.expr, local.frame):
            return True
    return False


def _text(test: ir.Expr, frame: Frame) -> str:
    """A condition as it was written. A local name would say nothing, so its value replaces it."""
    if isinstance(test, ir.Name) and isinstance(local := frame.names.get(test.name), Later):
        return _text(local.expr, local.frame)
    return text_at(test.place)
