"""Parses a protocol class into its IR."""

import ast
import inspect
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.language.declarations.annotations import (
    declares_switch,
    is_constant,
    read_type,
    read_value_type,
    read_variable,
)
from ionian.language.declarations.channels import add_faults
from ionian.language.declarations.omissions import (
    drop_switches,
    dropped_actions,
    dropped_refinements,
    dropped_witnesses,
)
from ionian.language.element_names import note_sorts
from ionian.language.errors import SpecError
from ionian.language.introspection.clashes import blaming_edited_spec
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.marks import HELPERS, PROPERTY_KINDS
from ionian.language.introspection.members import Declaration, Members
from ionian.language.introspection.parse_record import Reading
from ionian.language.parsing.action_parser import parse_action
from ionian.language.parsing.body_parser import BodyParser
from ionian.language.parsing.checks import check_protocol
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import Environment
from ionian.language.parsing.expressions.ties import may_return_choice
from ionian.language.parsing.property_parser import (
    parse_property,
    parse_refinement,
    parse_temporal,
)
from ionian.language.parsing.sharing.check import check_sharing
from ionian.language.parsing.signatures import annotation_of, check_signature
from ionian.language.parsing.tuples import refuse_unstorable
from ionian.language.rewriting.desugaring import without_jumps
from ionian.language.source import Source, class_text, docstring
from ionian.language.types import BOOL, SortType, TupleType, Type, closure


def _parse_helper(
    definitions: Definitions, key: Definition, method: bool, receiver: Type | None
) -> ir.Helper | ir.Procedure:
    """The IR of a method without a decorator, or of a function outside the class."""
    source, tree = key.source, key.tree
    name = definitions.replaced.get(key, tree.name)
    check_signature(source, tree, method, has_defaults=not key.kind)
    arguments = tree.args.args
    is_procedure = isinstance(tree.returns, ast.Constant) and tree.returns.value is None
    states = {arguments[0].arg: False} if method else {}
    env = Environment(states, in_action=True, writable=is_procedure, method=key)
    definitions.texts[name] = key
    own = {argument.arg: receiver for argument in arguments[:1] if receiver}
    definitions.signatures[name] = own | {
        argument.arg: read_value_type(source, annotation_of(source, argument))
        for argument in arguments[1 if method or receiver else 0 :]
    }
    written = definitions.signatures[name].items()
    parameters = [each for parameter in written for each in env.bind_parameter(*parameter)]
    doc, place = docstring(tree), source.place(tree)
    if tree.returns is None:
        instead = "add `-> bool` or another type, or `-> None` if it changes variables"
        source.error(tree, f"`{tree.name}` has no return type", instead)
    parser = BodyParser(source, definitions, env)
    if is_procedure:
        body = parser.statements(without_jumps(tree.body, ast.Return))
        return ir.Procedure(name, tuple(parameters), tuple(body), doc, place)
    if receiver is None and may_return_choice(key):
        parser.ties.pass_results_on(tree.body)
    expression = parser.value_body(tree.body, read_value_type(source, tree.returns), tree)
    return ir.Helper(name, tuple(parameters), expression, doc, place)


def definitions_of(cls: type, base: type) -> Definitions:
    """What a class and its bases define, and the actions for the faults of its channels."""
    definitions = Definitions(Members(cls, base), parse_action, _parse_helper)
    for declared in definitions.members.declarations:
        try:
            _declare(definitions, declared)
        except SpecError as error:
            definitions.errors.append(error)
            definitions.refused[declared.name] = error
    for variable in (v for v in definitions.variables.values() if v.faults):
        definitions.methods |= {fault.tree.name: fault for fault in add_faults(cls, variable)}
    return definitions


@contextmanager
def _deeper_recursion() -> Iterator[None]:
    """Python nests each `elif` in the one before, and the parser needs three frames for each."""
    limit = sys.getrecursionlimit()
    sys.setrecursionlimit(max(limit, 3000))
    try:
        yield
    finally:
        sys.setrecursionlimit(limit)


def read_protocol(cls: type, base: type) -> Reading:
    """The IR of a protocol class, and the objects that it was made from."""
    with _deeper_recursion(), blaming_edited_spec(cls):
        definitions = definitions_of(cls, base)
        whole = _protocol(cls, definitions)
    protocol = drop_switches(cls, whole)
    types = _own_types(protocol)
    protocol = with_sorts(protocol, types)
    if any(isinstance(type_, TupleType) for type_ in types):
        refuse_unstorable((protocol.init, *protocol.actions, *protocol.properties))
    check_protocol(protocol)
    note_sorts([sort.cls for sort in protocol.sorts if not sort.ordered])
    types += _types(*(value for each in protocol.refinements for _, value in each.assignments))
    unused = definitions.unused()
    methods = {name: method for name, method in definitions.methods.items() if name not in unused}
    functions = list(definitions.functions.values())
    snapshots = tuple(definitions.snapshots.values())
    reading = Reading(whole, protocol, methods, functions, definitions.numbers, types, snapshots)
    reading = replace(reading, helpers=definitions.helpers(), theorems=tuple(definitions.theorems))
    reading.inline_steps = definitions.inline_steps()
    reading.warnings = check_sharing(whole, definitions.values_with_changes(whole))
    reading.warnings += tuple(definitions.warnings.values())
    return reading


def with_sorts(protocol: ir.ProtocolIR, types: list[Type] | None = None) -> ir.ProtocolIR:
    """The IR with the sorts that it mentions. `types` are its types, if they are known."""
    types = types or _own_types(protocol)
    used = dict.fromkeys((*types, *(kind.sort for kind in protocol.quorum_kinds)))
    sorts = sorted((t for t in used if isinstance(t, SortType)), key=lambda s: s.name)
    return replace(protocol, sorts=tuple(sorts))


def _protocol(cls: type, definitions: Definitions) -> ir.ProtocolIR:
    """The IR without its sorts."""
    source, tree = class_text(cls).source, class_text(cls).tree
    with definitions.collecting_errors():
        if "init" not in definitions.methods:
            if definitions.errors:
                raise definitions.errors[0]
            instead = "add a method `def init(self) -> None` that sets every variable"
            source.error(tree, f"{cls.__name__} has no initial state", instead)
        init = parse_action(definitions, definitions.methods["init"])
        _check_init(definitions, init)
    marked = _parse_marked(cls, definitions)
    if definitions.errors:
        raise SpecError.of(definitions.errors)
    if not definitions.variables:
        instead = "declare one in the class body: `leader: Option[Node]`"
        source.error(tree, f"{cls.__name__} has no variables", instead)
    if not marked.actions:
        source.error(tree, f"{cls.__name__} has no actions", "add a method marked @action")
    variables = tuple(definitions.variables.values())
    constants = definitions.constants.items()
    for rule, words in definitions.rules_of_parts.items():
        definitions.rules.setdefault(rule, words)
    return ir.ProtocolIR(
        name=cls.__name__,
        doc=docstring(tree),
        sorts=(),
        variables=variables,
        constants=tuple(item for item in constants if item[0] not in definitions.switches),
        switches=tuple(item for item in constants if item[0] in definitions.switches),
        counting_facts=tuple(_fact(definitions, name) for name in _names_in(cls, "counting_facts")),
        init=replace(init, body=(*(_emptied(v) for v in variables if v.channels), *init.body)),
        actions=tuple(marked.actions),
        properties=tuple(marked.properties),
        refinements=tuple(marked.refinements),
        rules=tuple(definitions.rules.items()),
        named_elements=tuple(definitions.named_elements),
        tables=tuple(definitions.tables),
        quorum_kinds=tuple(definitions.quorums.kinds.values()),
        meetings=definitions.quorums.meetings,
        lane=next(iter(marked.columns), None),
        further_columns=marked.columns[1:],
        place=source.place(tree),
    )


@dataclass
class _Marked:
    """What the methods with a decorator add to a protocol."""

    actions: list[ir.Action] = field(default_factory=list)
    properties: list[ir.Property] = field(default_factory=list)
    refinements: list[ir.Refinement] = field(default_factory=list)
    column_methods: dict[SortType, str] = field(default_factory=dict)

    @property
    def columns(self) -> tuple[tuple[str, SortType], ...]:
        """The last `@column` of each sort. The nodes come first, and their sort has no order."""
        sorts = sorted(self.column_methods, key=lambda sort: sort.ordered)
        return tuple((self.column_methods[sort], sort) for sort in sorts)


def _parse_marked(cls: type, definitions: Definitions) -> _Marked:
    """Parse each method as its decorator says. Errors are noted in `definitions`."""
    marked = _Marked()
    dropped = dropped_actions(cls, definitions.methods)
    dropped += dropped_refinements(cls, definitions.methods)
    dropped += dropped_witnesses(cls, definitions.methods)
    for name, method in definitions.methods.items():
        if name in dropped:
            continue
        with definitions.collecting_errors():
            match method.kind:
                case kind if name in _names_in(cls, "dropped_lemmas"):
                    if kind != "lemma":
                        instead = f"remove `{name}` from `dropped_lemmas`"
                        raise method.place.error(f"only a lemma can be dropped; {instead}")
                case "action":
                    marked.actions.append(definitions.action(method))
                case "column":
                    marked.column_methods[_column_sort(method.source, method.tree)] = name
                case "refines":
                    marked.refinements.append(parse_refinement(definitions, method))
                case kind if kind in ir.TEMPORAL:
                    marked.properties.append(parse_temporal(definitions, method))
                case kind if kind in PROPERTY_KINDS:
                    marked.properties.append(parse_property(definitions, method))
                case "liveness":
                    definitions.theorems.append(parse_temporal(definitions, method))
                case "inline" if name != method.tree.name:
                    pass  # another member has its name, so it is read only where it is called
                case kind if kind in HELPERS and name in definitions.members.roots:
                    definitions.method(method.source, method.tree, name)
    return marked


def _names_in(cls: type, attribute: str) -> tuple[str, ...]:
    """The names of methods that an attribute of the class lists."""
    names = getattr(cls, attribute, ())
    # A subclass of a shipped spec gets its lemmas only in `prove`, which then checks the names.
    modules = (base.__module__ for base in cls.__mro__ if "__reading__" in vars(base))
    packages = {module.split(".")[1] for module in modules if module.startswith("ionian.")}
    is_early = attribute == "dropped_lemmas" and packages & {"spec", "proofs"} == {"spec"}
    if not isinstance(names, tuple) or not all(
        isinstance(name, str) and (is_early or hasattr(cls, name)) for name in names
    ):
        problem = f"`{attribute}` must list methods of the class"
        raise class_text(cls).place_of(attribute).error(f'{problem}; write {attribute} = ("name",)')
    return names


def _fact(definitions: Definitions, name: str) -> ir.Helper:
    text = class_text(definitions.members.cls)
    fact = definitions.method(text.source, text.tree, name)
    if not isinstance(fact, ir.Helper) or fact.body.type != BOOL:
        raise fact.place.error(f"the counting fact `{name}` must be true or false; write `-> bool`")
    return fact


def _emptied(channels: ir.Variable) -> ir.Statement:
    """The statement that makes all channels of a variable empty."""
    keys = enumerate(channels.keys)
    binders = tuple(ir.Binder(f"{channels.name}_{i}", key, ir.SortDomain(key)) for i, key in keys)
    queue = ir.EmptySeq(type=channels.value_type)
    empty = ir.MapComprehension(type=channels.type, binders=binders, value=queue)
    return ir.Store(variable=channels.name, keys=(), value=empty, place=channels.place)


def _own_types(protocol: ir.ProtocolIR) -> list[Type]:
    """The types of a protocol, without those that only its refinement mappings mention."""
    return _types(*protocol.variables, protocol.init, *protocol.actions, *protocol.properties)


def _types(*definitions: ir.Variable | ir.Action | ir.Property | ir.Expr) -> list[Type]:
    """All types that some definitions mention."""
    items = ir.walk_once(definitions)
    typed = (item for item in items if isinstance(item, ir.Variable | ir.Expr | ir.Binder))
    mentioned = (item.of if isinstance(item, ir.SortSize) else item.type for item in typed)
    return closure(dict.fromkeys(mentioned))


def _declare(definitions: Definitions, declared: Declaration) -> None:
    """Declare a state variable or a constant; the literal below it, if any, documents it."""
    source, item, name = declared.source, declared.line, declared.name
    below = (line.value for line in declared.following if isinstance(line, ast.Expr))
    doc = "".join(inspect.cleandoc(str(e.value)) for e in below if isinstance(e, ast.Constant))
    if declares_switch(source, item.annotation):
        definitions.switches.add(name)
    if name in definitions.switches or is_constant(source, item.annotation):
        if item.value is not None:
            instead = f"set it in `default_scope`: Scope({name}={ast.unparse(item.value)})"
            source.error(item.value, f"the constant `{name}` has a value here", instead)
        if name in (*dir(definitions.members.base), "_names", "_maps"):
            source.error(item, f"Ionian uses the name `{name}` itself", "choose another name")
        definitions.constants[name] = doc
        return
    if item.value is not None:
        instead = f"set it in `init`: self.{name} = {ast.unparse(item.value)}"
        source.error(item.value, f"the variable `{name}` has a value in the class body", instead)
    kind, type_, faults = read_variable(source, item.annotation)
    definitions.variables[name] = ir.Variable(name, type_, kind, doc, source.place(item), faults)
    definitions.owners[name] = declared.owner


def _check_init(definitions: Definitions, init: ir.Action) -> None:
    for item in ir.walk(init):
        if isinstance(item, ir.Call) and item.helper.name in definitions.enabling:
            raise item.place.error("`init` has no state yet, so it cannot use `enabled`; remove it")


def _column_sort(source: Source, tree: ast.FunctionDef) -> SortType:
    """The sort whose elements are the columns: the type of the method's only parameter."""
    types = [read_type(source, annotation_of(source, a)) for a in tree.args.args[1:]]
    if len(types) == 1 and isinstance(types[0], SortType):
        return types[0]
    instead = "write `def summary(self, n: Node) -> str`"
    source.error(tree, f"`{tree.name}` must take one element of a sort", instead)
