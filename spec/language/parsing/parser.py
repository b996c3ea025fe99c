"""Parses a protocol class into its IR."""

from __future__ import annotations

import ast
import inspect
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from types import FunctionType

from ionian.spec.language import ir
from ionian.spec.language.declarations.annotations import (
    declares_switch,
    is_constant,
    read_type,
    read_value_type,
    read_variable,
)
from ionian.spec.language.declarations.channels import add_faults
from ionian.spec.language.declarations.omissions import (
    drop_switches,
    dropped_actions,
    dropped_refinements,
    rules_left_behind,
)
from ionian.spec.language.declarations.quorum_kinds import DeclaredQuorums
from ionian.spec.language.errors import SpecError, is_shipped, nearest_or
from ionian.spec.language.introspection.functions import Definition, read_function
from ionian.spec.language.introspection.marks import MARKED_HELPERS, PROPERTY_KINDS
from ionian.spec.language.introspection.members import Declaration, Members
from ionian.spec.language.introspection.parse_record import Reading
from ionian.spec.language.introspection.snapshots import Snapshot, is_fixed
from ionian.spec.language.parsing.action_parser import action_body, parse_action
from ionian.spec.language.parsing.checks import check_protocol
from ionian.spec.language.parsing.environment import Environment
from ionian.spec.language.parsing.expressions.enabled_actions import Enabling
from ionian.spec.language.parsing.property_parser import (
    parse_property,
    parse_refinement,
    parse_temporal,
)
from ionian.spec.language.parsing.sharing.check import check_sharing
from ionian.spec.language.parsing.signatures import annotation_of, check_signature
from ionian.spec.language.parsing.statements.bodies import BodyParser
from ionian.spec.language.parsing.tuples import refuse_unstorable
from ionian.spec.language.rewriting.desugaring import without_jumps
from ionian.spec.language.source import Source, class_text, docstring
from ionian.spec.language.types import (
    BOOL,
    SortType,
    TupleType,
    Type,
    closure,
)
from ionian.spec.language.values import rule_id


class Definitions:
    """The variables, methods and rules that a class and its bases define.

    Helpers are parsed on demand.
    """

    def __init__(self, members: Members) -> None:
        self.members = members
        self.quorums = DeclaredQuorums(members.cls)
        self.variables: dict[str, ir.Variable] = {}
        self.constants: dict[str, str] = {}
        """The description of each constant of the scope."""
        self.switches: set[str] = set()
        """Those constants that are switches."""
        self.refused: dict[str, SpecError] = {}
        """The variables whose declarations are refused. Using one causes no further error."""
        self.owners: dict[str, type] = {}
        """The class that declares each variable."""
        self.methods = members.methods
        self.functions: dict[FunctionType, Definition] = {}
        """The helpers outside the class."""
        self.numbers: dict[str, object] = {}
        self.rules: dict[str, str] = {}
        self.rules_of_parts: dict[str, str] = {}
        """The rules of the optional parts that the class does not inherit. They come last."""
        self._left_behind = rules_left_behind(members.cls)
        self.named_elements: list[ir.Const | ir.Constant] = []
        self.tables: list[ir.Table] = []
        self.snapshots: dict[int, Snapshot] = {}
        self.shared_maps: dict[ir.Place, str] = {}
        """The assignments that give a variable a map without a copy, each with the map's name."""
        self.changes_names = False
        """Whether some method changes a local name's collection in place."""
        self.loops_over_sets: set[ir.Place] = set()
        self.signatures: dict[str, dict[str, Type]] = {}
        """The parameters of each helper as they are written, before any tuple is split."""
        self.texts: dict[str, Definition] = {}
        self.errors: list[SpecError] = []
        """What the language refuses.

        The parser continues after a refusal if that cannot lead to further errors.
        """
        self._parsed: dict[Definition, ir.Helper | ir.Procedure] = {}
        self._replaced: dict[Definition, str] = {}
        """The names in the IR of the helpers that only `super()` reaches."""
        self._open: list[Definition] = []
        self._generated: dict[ir.Helper, ir.Helper] = {}
        self._actions: dict[Definition, ir.Action] = {}
        self.enabling: set[str] = set()
        """The names of the helpers that implement `enabled`."""
        self.theorems: list[ir.Property] = []
        """The methods marked `@liveness`."""

    @contextmanager
    def noting(self) -> Iterator[None]:
        """Record an error, and continue after the `with` block."""
        try:
            yield
        except SpecError as error:
            self.errors.append(error)

    def rule(self, source: Source, node: ast.expr) -> str:
        """Record a rule's name; returns its form on the command line."""
        if not (
            isinstance(node, ast.Constant) and isinstance(node.value, str) and node.value.strip()
        ):
            source.error(
                node,
                "the name of a rule must be a string literal",
                'write it out: "vote once per term"',
            )
        rule = rule_id(node.value)
        # A subclass may have its own rule of that name, and saved searches depend on the order.
        is_left = any(text.contains(source.place(node)) for text in self._left_behind.get(rule, ()))
        (self.rules_of_parts if is_left else self.rules).setdefault(rule, node.value)
        return rule

    def element(self, type_: SortType, number: int, place: ir.Place) -> ir.Expr:
        """An element by its number. Every scope must have it."""
        found = ir.Const(type=type_, value=number, place=place)
        self.named_elements += [found] if number else []
        return found

    def attribute(self, name: str) -> object:
        """The value of `self.LIMIT`, where the class has `LIMIT = 3` or another fixed value."""
        if name in self.variables or name in self.constants:
            return None
        value = inspect.getattr_static(self.members.cls, name, None)
        is_own = is_fixed(value) and not hasattr(self.members.base, name)
        if not is_own and type(value) not in (int, bool):
            return None
        self.numbers[name] = value
        return value

    def note_fixed(self, value: object) -> None:
        """Remember the content of a fixed value, so that a later change is noticed."""
        if id(value) not in self.snapshots:
            self.snapshots[id(value)] = Snapshot.of(value)

    def generated(self, helper: ir.Helper) -> ir.Helper:
        """A helper that the parser has made, under a name that no other helper has."""
        if helper not in self._generated:
            self._generated[helper] = replace(helper, name=self._free_name(helper.name))
        return self._generated[helper]

    def _free_name(self, name: str) -> str:
        taken = {*self.methods, *(other.tree.name for other in self.functions.values())}
        taken |= {other.name for other in self._generated.values()}
        taken.update(self._replaced.values())
        while name in taken:
            name += "_"
        return name

    def action(self, method: Definition) -> ir.Action:
        """An action. It is parsed only once, although `enabled` may ask for it earlier."""
        if method not in self._actions:
            self._open.append(method)
            try:
                self._actions[method] = parse_action(self, method)
            finally:
                self._open.pop()
        return self._actions[method]

    def statements_of(self, method: Definition, parser: BodyParser) -> list[ir.Statement]:
        """The statements of an action that `super()` calls."""
        return action_body(method, parser)

    def asked_action(self, source: Source, node: ast.Attribute) -> ir.Action | None:
        """The action in `enabled(self.act)`. None if a variant has dropped it."""
        method = self.methods.get(node.attr)
        if method is None or method.kind != "action":
            actions = [name for name, known in self.methods.items() if known.kind == "action"]
            instead = nearest_or(node.attr, actions, "name a method that is marked @action")
            source.error(node, f"`{node.attr}` is not an action", instead)
        if node.attr in dropped_actions(self.members.cls, self.methods):
            return None
        if method in self._open:
            instead = "write the guard that you mean as a method, and call that"
            source.error(node, f"`{node.attr}` depends on whether it is enabled itself", instead)
        return self.action(method)

    def enabled(self, action: ir.Action, given: int, place: ir.Place) -> ir.Helper:
        """The helper that says whether an action is enabled, for this number of arguments."""
        helper = Enabling(action, self.variables, self.generated, place).helper(given)
        self.enabling.add(helper.name)
        return helper

    def method(self, source: Source, node: ast.AST, name: str) -> ir.Helper | ir.Procedure:
        """The helper or procedure of that name."""
        if name not in self.methods:
            if name in self.members.unreadable:
                raise self.members.unreadable[name]
            callable_ = [known for known, method in self.methods.items() if not method.kind]
            instead = (
                "write enabled(self.act)" if name == "enabled" else "define it in the protocol"
            )
            source.error(node, f"unknown method `{name}`", nearest_or(name, callable_, instead))
        method = self.methods[name]
        if method.kind not in ("", *MARKED_HELPERS):
            kind = "sets the initial state" if name == "init" else f"is marked @{method.kind}"
            instead = "move the shared part to a method without a decorator"
            if is_shipped(method.source.file):
                instead = f"write super().{name}(...) to call the inherited method"
            source.error(node, f"`{name}` {kind}, so nothing can call it", instead)
        return self._helper(method, method=True)

    def inherited(self, method: Definition) -> ir.Helper | ir.Procedure:
        """The helper or procedure that `super()` calls."""
        name = method.tree.name
        if method is not self.methods[name] and method not in self._replaced:
            owner = method.owner or object
            self._replaced[method] = self._free_name(f"{name}_of_{owner.__name__}")
        return self._helper(method, method=True)

    def function(
        self, function: FunctionType, receiver: Type | None = None, method: bool = False
    ) -> ir.Helper | ir.Procedure:
        """The helper that a function outside the class defines.

        It gets a name that no other helper has. The method of a record has a `receiver`, and a
        `@property` of the protocol is a `method`.
        """
        if function not in self.functions:
            self.functions[function] = read_function(function, self._free_name(function.__name__))
        return self._helper(self.functions[function], method, receiver)

    def helpers(self) -> dict[str, ir.Helper]:
        """The parsed methods that return a value."""
        parsed = {name: self._parsed.get(method) for name, method in self.methods.items()}
        return {name: found for name, found in parsed.items() if isinstance(found, ir.Helper)}

    def values_with_changes(
        self, whole: ir.ProtocolIR
    ) -> list[ir.Property | ir.Helper | ir.Expr] | None:
        """The definitions without effects. None if no method changes a local name in place."""
        if not self.changes_names:
            return None
        mapped = (value for mapping in whole.refinements for _, value in mapping.assignments)
        return [*whole.properties, *self.theorems, *self.helpers().values(), *mapped]

    def unused(self) -> set[str]:
        """The functions of mixins that nothing has called."""
        return {
            name
            for name, method in self.methods.items()
            if not method.kind and self._parsed.keys().isdisjoint(method.chain())
        }

    def _helper(
        self, key: Definition, method: bool, receiver: Type | None = None
    ) -> ir.Helper | ir.Procedure:
        source, tree = key.source, key.tree
        if key in self._open:
            source.error(
                tree,
                f"`{tree.name}` calls itself",
                "use all(...), any(...), sum(...), min(...) or max(...) instead of recursion",
            )
        if key not in self._parsed:
            self._open.append(key)
            try:
                self._parsed[key] = self._parse_helper(key, method, receiver)
            finally:
                self._open.pop()
        return self._parsed[key]

    def _parse_helper(
        self, key: Definition, method: bool, receiver: Type | None = None
    ) -> ir.Helper | ir.Procedure:
        source, tree = key.source, key.tree
        name = self._replaced.get(key, tree.name)
        check_signature(source, tree, method, has_defaults=not key.kind)
        arguments = tree.args.args
        is_procedure = isinstance(tree.returns, ast.Constant) and tree.returns.value is None
        states = {arguments[0].arg: False} if method else {}
        env = Environment(states, in_action=True, writable=is_procedure, method=key)
        self.texts[name] = key
        own = {argument.arg: receiver for argument in arguments[:1] if receiver}
        self.signatures[name] = own | {
            argument.arg: read_value_type(source, annotation_of(source, argument))
            for argument in arguments[1 if method or receiver else 0 :]
        }
        written = self.signatures[name].items()
        parameters = [each for parameter in written for each in env.bind_parameter(*parameter)]
        doc, place = docstring(tree), source.place(tree)
        if tree.returns is None:
            source.error(
                tree,
                f"`{tree.name}` has no return type",
                "add `-> bool` or another type, or `-> None` if it changes variables",
            )
        if is_procedure:
            body = BodyParser(source, self, env).block(without_jumps(tree.body, ast.Return))
            return ir.Procedure(name, tuple(parameters), body, doc, place)
        expression = BodyParser(source, self, env).value_body(
            tree.body, read_value_type(source, tree.returns), tree
        )
        return ir.Helper(name, tuple(parameters), expression, doc, place)


def _definitions(cls: type, base: type) -> Definitions:
    """What a class and its bases define, and the actions for the faults of its channels."""
    definitions = Definitions(Members(cls, base))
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
def _room_for_chains() -> Iterator[None]:
    """Python nests each `elif` in the one before, and the parser needs three frames for each."""
    limit = sys.getrecursionlimit()
    sys.setrecursionlimit(max(limit, 3000))
    try:
        yield
    finally:
        sys.setrecursionlimit(limit)


_refuses_on_use = ContextVar("refuses_on_use", default=False)


@contextmanager
def refusing_on_use() -> Iterator[None]:
    """Refuse a class that shares a collection only when it is used, and not when it is defined.

    Earlier releases accepted such a class, so it must not stop a check of another in its file.
    """
    token = _refuses_on_use.set(True)
    try:
        yield
    finally:
        _refuses_on_use.reset(token)


def read_protocol(cls: type, base: type) -> Reading:
    """The IR of a protocol class, and the objects that it was made from."""
    with _room_for_chains():
        definitions = _definitions(cls, base)
        whole = _protocol(cls, definitions)
    found = drop_switches(cls, whole)
    types = _types(*found.variables, found.init, *found.actions, *found.properties)
    found = with_sorts(found, types)
    if any(isinstance(type_, TupleType) for type_ in types):
        refuse_unstorable((found.init, *found.actions, *found.properties))
    check_protocol(found)
    types += _types(*(value for mapping in found.refinements for _, value in mapping.assignments))
    unused = definitions.unused()
    methods = {name: method for name, method in definitions.methods.items() if name not in unused}
    functions = list(definitions.functions.values())
    snapshots = tuple(definitions.snapshots.values())
    reading = Reading(whole, found, methods, functions, definitions.numbers, types, snapshots)
    reading = replace(reading, helpers=definitions.helpers(), theorems=tuple(definitions.theorems))
    try:
        reading.warnings = check_sharing(whole, definitions.values_with_changes(whole))
    except SpecError as refusal:
        if not _refuses_on_use.get():
            raise
        reading.refusal = refusal
    return reading


def with_sorts(found: ir.ProtocolIR, types: list[Type] | None = None) -> ir.ProtocolIR:
    """The IR with the sorts that it mentions. `types` are its types, if they are known."""
    types = types or _types(*found.variables, found.init, *found.actions, *found.properties)
    used = dict.fromkeys((*types, *(kind.sort for kind in found.quorum_kinds)))
    sorts = sorted((t for t in used if isinstance(t, SortType)), key=lambda s: s.name)
    return replace(found, sorts=tuple(sorts))


def _protocol(cls: type, definitions: Definitions) -> ir.ProtocolIR:
    """The IR without its sorts."""
    source, tree = class_text(cls).source, class_text(cls).tree
    with definitions.noting():
        if "init" not in definitions.methods:
            if definitions.errors:
                raise definitions.errors[0]
            source.error(
                tree,
                f"{cls.__name__} has no initial state",
                "add a method `def init(self) -> None` that sets every variable",
            )
        init = parse_action(definitions, definitions.methods["init"])
        _check_init(definitions, init)
    marked = _parse_marked(cls, definitions)
    if definitions.errors:
        raise SpecError.of(definitions.errors)
    if not definitions.variables:
        source.error(
            tree,
            f"{cls.__name__} has no variables",
            "declare one in the class body: `leader: Option[Node]`",
        )
    if not marked.actions:
        source.error(tree, f"{cls.__name__} has no actions", "add a method marked @action")
    variables = tuple(definitions.variables.values())
    for rule, words in definitions.rules_of_parts.items():
        definitions.rules.setdefault(rule, words)
    return ir.ProtocolIR(
        name=cls.__name__,
        doc=docstring(tree),
        sorts=(),
        variables=variables,
        constants=tuple(
            item for item in definitions.constants.items() if item[0] not in definitions.switches
        ),
        switches=tuple(
            item for item in definitions.constants.items() if item[0] in definitions.switches
        ),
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
        lane=marked.column,
        place=source.place(tree),
    )


@dataclass
class _Marked:
    """What the methods with a decorator add to a protocol."""

    actions: list[ir.Action] = field(default_factory=list)
    properties: list[ir.Property] = field(default_factory=list)
    refinements: list[ir.Refinement] = field(default_factory=list)
    column: tuple[str, SortType] | None = None


def _parse_marked(cls: type, definitions: Definitions) -> _Marked:
    """Parse each method as its decorator says. Errors are noted in `definitions`."""
    marked = _Marked()
    dropped = dropped_actions(cls, definitions.methods)
    dropped += dropped_refinements(cls, definitions.methods)
    for name, method in definitions.methods.items():
        if name in dropped:
            continue
        with definitions.noting():
            match method.kind:
                case kind if name in _names_in(cls, "dropped_lemmas"):
                    if kind != "lemma":
                        raise method.place.error(
                            f"only a lemma can be dropped; remove `{name}` from `dropped_lemmas`"
                        )
                case "action":
                    marked.actions.append(definitions.action(method))
                case "column":
                    marked.column = name, _column_sort(method.source, method.tree)
                case "refines":
                    marked.refinements.append(parse_refinement(definitions, method))
                case kind if kind in ir.TEMPORAL:
                    marked.properties.append(parse_temporal(definitions, method))
                case kind if kind in PROPERTY_KINDS:
                    marked.properties.append(parse_property(definitions, method))
                case "liveness":
                    theorem = parse_temporal(definitions, method)
                    definitions.theorems.append(theorem)
                case kind if kind in ("", *MARKED_HELPERS) and name in definitions.members.roots:
                    definitions.method(method.source, method.tree, name)
    return marked


def _names_in(cls: type, attribute: str) -> tuple[str, ...]:
    """The names of methods that an attribute of the class lists."""
    names = getattr(cls, attribute, ())
    # A subclass of a shipped spec gets its lemmas only in `prove`, which then checks the names.
    packages = {
        base.__module__.split(".")[1]
        for base in cls.__mro__
        if "__reading__" in vars(base) and base.__module__.startswith("ionian.")
    }
    is_early = attribute == "dropped_lemmas" and packages & {"spec", "proofs"} == {"spec"}
    if not isinstance(names, tuple) or not all(
        isinstance(name, str) and (is_early or hasattr(cls, name)) for name in names
    ):
        raise (
            class_text(cls)
            .place_of(attribute)
            .error(f'`{attribute}` must list methods of the class; write {attribute} = ("name",)')
        )
    return names


def _fact(definitions: Definitions, name: str) -> ir.Helper:
    text = class_text(definitions.members.cls)
    found = definitions.method(text.source, text.tree, name)
    if not isinstance(found, ir.Helper) or found.body.type != BOOL:
        raise found.place.error(
            f"the counting fact `{name}` must be true or false; write `-> bool`"
        )
    return found


def _emptied(channels: ir.Variable) -> ir.Statement:
    """The statement that makes all channels of a variable empty."""
    binders = tuple(
        ir.Binder(f"{channels.name}_{i}", key, ir.SortDomain(key))
        for i, key in enumerate(channels.keys)
    )
    empty = ir.MapComprehension(
        type=channels.type, binders=binders, value=ir.EmptySeq(type=channels.value_type)
    )
    return ir.Store(variable=channels.name, keys=(), value=empty, place=channels.place)


def _types(*definitions: ir.Variable | ir.Action | ir.Property | ir.Expr) -> list[Type]:
    """All types that some definitions mention."""
    typed = (
        item
        for item in ir.walk_once(definitions)
        if isinstance(item, (ir.Variable, ir.Expr, ir.Binder))
    )
    return closure(
        dict.fromkeys(item.of if isinstance(item, ir.SortSize) else item.type for item in typed)
    )


def _declare(definitions: Definitions, declared: Declaration) -> None:
    """Declare a state variable or a constant; the literal below it, if any, documents it."""
    source, item, name, following = (
        declared.source,
        declared.line,
        declared.name,
        declared.following,
    )
    doc = "".join(
        inspect.cleandoc(str(s.value.value))
        for s in following
        if isinstance(s, ast.Expr) and isinstance(s.value, ast.Constant)
    )
    if declares_switch(source, item.annotation):
        definitions.switches.add(name)
    if name in definitions.switches or is_constant(source, item.annotation):
        if item.value is not None:
            source.error(
                item.value,
                f"the constant `{name}` has a value here",
                f"set it in `default_scope`: Scope({name}={ast.unparse(item.value)})",
            )
        if name in (*dir(definitions.members.base), "_names", "_maps"):
            source.error(item, f"Ionian uses the name `{name}` itself", "choose another name")
        definitions.constants[name] = doc
        return
    if item.value is not None:
        source.error(
            item.value,
            f"the variable `{name}` has a value in the class body",
            f"set it in `init`: self.{name} = {ast.unparse(item.value)}",
        )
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
    source.error(
        tree,
        f"`{tree.name}` must take one element of a sort",
        "write `def summary(self, n: Node) -> str`",
    )
