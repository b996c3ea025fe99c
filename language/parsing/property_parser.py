"""Parses a protocol's properties and refinement mappings."""

import ast

from ionian.language import ir
from ionian.language.introspection.functions import Definition
from ionian.language.parsing.body_parser import BodyParser
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import Environment
from ionian.language.parsing.results import PAIRS, mapped_by, side_of
from ionian.language.parsing.signatures import annotation_of, check_signature, parameter_type
from ionian.language.scope_bounds.capping import capped
from ionian.language.source import docstring
from ionian.language.types import BOOL

_DEFAULT_TOPIC = "lemmas"
"""In the IR, only its topic tells a lemma from an invariant of the spec."""


def parse_property(definitions: Definitions, method: Definition) -> ir.Property:
    """The IR of a property of one state, or of one step."""
    source, tree, kind = method.source, method.tree, method.kind
    check_signature(source, tree)
    names, called = [a.arg for a in tree.args.args], f"the {kind.replace('_', ' ')} `{tree.name}`"
    on_step = len(names) == 2
    if len(names) not in (1, 2) or ((kind == "action_property") != on_step and kind != "witness"):
        instead = "it takes self only"
        if kind == "action_property":
            instead = "it takes self and `after`, the state after the step"
        source.error(tree, f"{called} has the parameters ({', '.join(names)})", instead)
    if tree.returns is not None and ast.unparse(tree.returns) != "bool":
        instead = "a property is true or false: write `-> bool`"
        source.error(tree.returns, f"{called} returns {ast.unparse(tree.returns)}", instead)
    states = {name: i == 1 for i, name in enumerate(names)}
    env = Environment(states, in_action=False, method=method)
    body = BodyParser(source, definitions, env).value_body(tree.body, BOOL, tree, is_tested=True)
    topic = _topic(method) if kind == "lemma" else ""
    uses = method.mark.uses if method.mark else ()
    if not isinstance(uses, tuple) or not all(isinstance(name, str) for name in uses):
        instead = 'write uses=("other_lemma",)'
        source.error(tree, f"`uses` of the lemma `{tree.name}` is not a tuple of names", instead)
    kind = "invariant" if kind == "lemma" else kind
    doc, place = docstring(tree), source.place(tree)
    return ir.Property(tree.name, kind, on_step, capped(body), doc, place, topic, uses=uses)


def parse_temporal(definitions: Definitions, method: Definition) -> ir.Property:
    """The IR of a property of whole runs."""
    source, tree, kind = method.source, method.tree, method.kind
    check_signature(source, tree)
    is_pair = kind in PAIRS
    wanted = "tuple[bool, bool]" if is_pair else "bool"
    if tree.returns is not None and ast.unparse(tree.returns) != wanted:
        instead = f"with @{kind}, write `-> {wanted}`"
        source.error(tree.returns, f"`{tree.name}` returns {ast.unparse(tree.returns)}", instead)
    env = Environment({tree.args.args[0].arg: False}, in_action=False, method=method)
    parser, parameters = BodyParser(source, definitions, env), []
    for argument in tree.args.args[1:]:
        type_, domain = parameter_type(source, annotation_of(source, argument), definitions.quorums)
        is_quorum = kind == "liveness" and isinstance(domain, ir.QuorumDomain)
        if domain is None or not (is_quorum or isinstance(domain, ir.SortDomain)):
            problem = f"the parameter `{argument.arg}` of `{tree.name}` is a {type_}"
            instead = f"use a sort, {'a quorum, ' * (kind == 'liveness')}an enumeration or bool"
            source.error(argument, problem, instead)
        parameters.append(ir.Binder(env.bind(argument.arg, type_), type_, domain))

    def condition(statements: list[ast.stmt]) -> ir.Expr:
        with env.inner():
            return parser.value_body(statements, BOOL, tree, is_tested=True)

    premise = condition(side_of(method, 0)) if is_pair else None
    body = condition(tree.body if premise is None else side_of(method, 1))
    body, premise = capped(body, *parameters), premise and capped(premise, *parameters)
    doc, place = docstring(tree), source.place(tree)
    return ir.Property(tree.name, kind, False, body, doc, place, "", tuple(parameters), premise)


def _topic(method: Definition) -> str:
    topic = method.mark.argument if method.mark else None
    if not isinstance(topic, str):
        decorator = next(iter(method.decorators), method.tree)
        problem = f"the topic of the lemma `{method.tree.name}` is not a string"
        method.source.error(decorator, problem, 'write @lemma("votes"), or only @lemma')
    return topic if topic.strip() else _DEFAULT_TOPIC


def parse_refinement(definitions: Definitions, method: Definition) -> ir.Refinement:
    """The IR of a `@refines` method."""
    source, tree = method.source, method.tree
    target = method.mark.argument if method.mark else None
    if target is None or isinstance(target, str):
        source.error(tree, "`@refines` does not name a protocol", "write @refines(Voting)")
    abstract = getattr(target, "__name__", repr(target))
    target_ir: ir.ProtocolIR | None = getattr(target, "ir", None)
    if not isinstance(target, type) or target_ir is None:
        decorator = next(iter(method.decorators), tree)
        instead = "name the protocol that this one refines, and import it"
        source.error(decorator, f"`{abstract}` is not a protocol", instead)
    check_signature(source, tree)
    if len(tree.args.args) != 1:
        problem = f"the refinement mapping `{tree.name}` has parameters other than self"
        source.error(tree, problem, "remove them")
    env = Environment({tree.args.args[0].arg: False}, in_action=False, method=method)
    parser = BodyParser(source, definitions, env)
    # A mapping need not know the optional parts of the abstract protocol.
    target = target._without_parts()  # type: ignore[attr-defined]  # it is a protocol
    wanted = {v.name: v.type for v in target.ir.variables}
    call, given = mapped_by(method, wanted)
    if set(given) != set(wanted):
        instead = f"it must set every variable of {target.__name__}, and no others"
        problem = f"the mapping sets {', '.join(given) or 'nothing'}"
        source.error(call, problem, f"{instead}: {', '.join(wanted)}")
    assignments = tuple((name, parser.kept(given[name], type_)) for name, type_ in wanted.items())
    for name, value in assignments:
        _refuse_sums(name, value)
    return ir.Refinement(tree.name, target, assignments, docstring(tree), source.place(tree))


def _refuse_sums(variable: str, value: ir.Expr) -> None:
    """Every state must have an abstract state within the scope."""
    for sum_ in ir.leaving_scope(value):
        problem = f"the value of `{variable}` in a refinement mapping may exceed the scope"
        instead = "compare plain numbers such as int(x) + 1, or use a variable"
        parts = (part for part in ir.walk(value) if isinstance(part, ir.Part))
        if any(sum_ in ir.leaving_scope(part.first, part.last) for part in parts):
            instead = "store the position in a variable, and write s[:i] or s.part(i, s.last)"
        raise sum_.place.error(f"{problem}; {instead}")
