"""Parses the calls of a spec's own methods and functions, and the reads of a `@property`."""

import ast
import dataclasses
import inspect
import itertools
from typing import NoReturn

from ionian.language import ir
from ionian.language.introspection.functions import unwrapped
from ionian.language.parsing.context import Parser
from ionian.language.parsing.idioms.defaults import Default
from ionian.language.parsing.idioms.rewrites import with_defaults
from ionian.language.parsing.signatures import check_arguments
from ionian.language.parsing.tuples import is_split, rebuilt, split
from ionian.language.source import Source
from ionian.language.types import RecordType


def helper_call(
    parser: Parser,
    node: ast.Call,
    helper: ir.Helper | ir.Procedure,
    primed: bool,
    record: ir.Expr | None = None,
) -> ir.Expr:
    """A call within an expression. `record` is the receiver of a record's method."""
    if isinstance(helper, ir.Procedure):
        instead = "call it on a line of its own, in an action"
        parser.source.error(node, f"`{helper.name}` returns no value", instead)
    arguments, place = _arguments(parser, node, helper.name, record), parser.source.place(node)
    numbers = itertools.count()

    def call(body: ir.Expr) -> ir.Expr:
        called = helper
        if is_split(helper.body.type):
            name = f"{helper.name}_{next(numbers)}"
            part = dataclasses.replace(helper, name=name, body=body, part_of=helper.name)
            called = parser.definitions.generated(part)
        return ir.Call(
            type=body.type, helper=called, arguments=arguments, primed=primed, place=place
        )

    return rebuilt(helper.body, call)


def procedure_call(
    parser: Parser, call: ast.Call, procedure: ir.Helper | ir.Procedure
) -> ir.Statement:
    """A call on a line of its own."""
    if isinstance(procedure, ir.Helper):
        refuse_unused_result(parser.source, call)
    arguments = _arguments(parser, call, procedure.name)
    return ir.Perform(procedure=procedure, arguments=arguments, place=parser.source.place(call))


def refuse_unused_result(source: Source, call: ast.Call) -> NoReturn:
    """Refuse a call on a line of its own if the method returns a value."""
    assert isinstance(call.func, ast.Attribute)
    problem = f"the result of `{call.func.attr}` is not used"
    source.error(call, problem, "use it in a guard or an assignment, or remove the call")


def property_value(parser: Parser, node: ast.Attribute, record: ir.Expr | None) -> ir.Expr | None:
    """The value of a `@property` of a record, or of the protocol. None for another member."""
    definitions, type_ = parser.definitions, record.type if record else None
    if type_ is None and (node.attr in definitions.variables or node.attr in definitions.constants):
        return None
    cls = type_.cls if isinstance(type_, RecordType) else definitions.members.cls
    member = inspect.getattr_static(cls, node.attr, None)
    of_base = vars(definitions.members.base).get(node.attr)
    is_own = type(member) is property and member is not of_base
    if not is_own or not inspect.isfunction(function := unwrapped(member)):
        return None
    helper = definitions.function(function, type_, method=record is None)
    primed = record is None and parser.env.states[ast.unparse(node.value)]
    call = ast.copy_location(ast.Call(node, [], []), node)
    return helper_call(parser, call, helper, primed, record)


def _arguments(
    parser: Parser, node: ast.Call, name: str, record: ir.Expr | None = None
) -> tuple[ir.Expr, ...]:
    """The arguments of a helper's call, in the order of its parameters."""
    own, text = [record] if record else [], parser.definitions.texts[name]
    parameters = dict(list(parser.definitions.signatures[name].items())[len(own) :])
    stored = text.function.__defaults__ or ()
    from_last = map(Default, reversed(text.tree.args.defaults), reversed(stored))
    defaults = dict(zip(reversed(parameters), from_last, strict=False))
    node = with_defaults(parser, node, {name: defaults.get(name) for name in parameters})
    given = dict(zip(parameters, node.args, strict=False))
    given |= {keyword.arg or "": keyword.value for keyword in node.keywords}
    if given.keys() != parameters.keys() or len(node.args + node.keywords) != len(given):
        check_arguments(parser.source, node, name, list(parameters))
    values = (parser.kept(given[parameter], type_) for parameter, type_ in parameters.items())
    return tuple(part for value in (*own, *values) for part in split(value))
