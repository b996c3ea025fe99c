"""A protocol class, read into its IR."""

from __future__ import annotations

import ast
import copy
import inspect
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from itertools import takewhile
from types import FunctionType

from spec.language import ir
from spec.language.annotations import (
    declares_switch,
    is_constant,
    read_type,
    read_value_type,
    read_variable,
)
from spec.language.captions import read_caption
from spec.language.channels import add_faults
from spec.language.checks import check_protocol
from spec.language.dropping import drop_switches, dropped_actions, rules_left_behind
from spec.language.enabling import Enabling
from spec.language.environment import Environment
from spec.language.errors import SpecError, nearest_or
from spec.language.live.functions import Definition, read_function
from spec.language.live.marks import KINDS, MARKED_HELPERS, PROPERTY_KINDS
from spec.language.live.members import Declaration, Members
from spec.language.live.reading import Reading
from spec.language.live.snapshots import Snapshot, is_fixed
from spec.language.operators import map_form
from spec.language.source import Source, class_text, docstring, without_docstring
from spec.language.statements import BodyParser
from spec.language.types import (
    BOOL,
    EnumType,
    MapType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    WindowType,
    closure,
)
from spec.language.values import rule_id

_EXTENSION = (
    "after super(), an action may only set history variables and variables of its own class"
)


class Definitions:
    """What the class and its bases define: variables, methods, rules; helpers are parsed
    on demand.
    """

    def __init__(self, members: Members) -> None:
        self.members = members
        self.variables: dict[str, ir.Variable] = {}
        self.constants: dict[str, str] = {}
        """The description of each constant of the scope."""
        self.switches: set[str] = set()
        """Those constants that are switches."""
        self.refused: dict[str, SpecError] = {}
        """The variables whose declarations are refused. Their use is no new error."""
        self.owners: dict[str, type] = {}
        """The class that declares each variable."""
        self.methods = members.methods
        self.functions: dict[FunctionType, Definition] = {}
        """The helpers outside the class."""
        self.numbers: dict[str, object] = {}
        self.rules: dict[str, str] = {}
        self.rules_of_parts: dict[str, str] = {}
        """Of the optional parts that the class does not take over. They come last."""
        self._left_behind = rules_left_behind(members.cls)
        self.named_elements: list[ir.Const | ir.Constant] = []
        self.tables: list[ir.Table] = []
        self.snapshots: dict[int, Snapshot] = {}
        self.shared_maps: dict[ir.Place, str] = {}
        """The assignments that give a variable a map without a copy, each with the map's name."""
        self.errors: list[SpecError] = []
        """What the language refuses. The parser goes on behind it where this cannot lead to further
        errors.
        """
        self._parsed: dict[Definition, ir.Helper | ir.Procedure] = {}
        self._open: list[Definition] = []
        self._generated: dict[ir.Helper, ir.Helper] = {}
        self._actions: dict[Definition, ir.Action] = {}
        self.enabling: set[str] = set()
        """The names of the helpers that stand for `enabled`."""
        self.theorems: list[ir.Property] = []
        """The methods marked `@progress`."""

    @contextmanager
    def noting(self) -> Iterator[None]:
        """Note an error, and go on behind the body."""
        try:
            yield
        except SpecError as error:
            self.errors.append(error)

    def rule(self, source: Source, node: ast.expr) -> str:
        """Note a rule's name; returns its form on the command line."""
        if not (
            isinstance(node, ast.Constant) and isinstance(node.value, str) and node.value.strip()
        ):
            source.error(
                node,
                "the name of a rule must be plain text in quotes",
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
        while name in taken:
            name += "_"
        return name

    def action(self, method: Definition) -> ir.Action:
        """An action. It is parsed only once, although `enabled` may ask for it earlier."""
        if method not in self._actions:
            self._open.append(method)
            try:
                self._actions[method] = _action(self, method)
            finally:
                self._open.pop()
        return self._actions[method]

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
        """The helper that says whether an action is enabled, for so many given arguments."""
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
            source.error(
                node,
                f"`{name}` {kind}, so nothing can call it",
                "move the shared part to a method without a decorator",
            )
        return self._helper(method, method=True)

    def function(self, function: FunctionType) -> ir.Helper | ir.Procedure:
        """The helper that a function outside the class defines.

        It gets a name that no other helper has.
        """
        if function not in self.functions:
            self.functions[function] = read_function(function, self._free_name(function.__name__))
        return self._helper(self.functions[function], method=False)

    def helpers(self) -> dict[str, ir.Helper]:
        """The parsed methods that return a value."""
        parsed = {name: self._parsed.get(method) for name, method in self.methods.items()}
        return {name: found for name, found in parsed.items() if isinstance(found, ir.Helper)}

    def unused(self) -> set[str]:
        """The functions of mixins that nothing has called."""
        return {
            name
            for name, method in self.methods.items()
            if not method.kind and method not in self._parsed
        }

    def _helper(self, key: Definition, method: bool) -> ir.Helper | ir.Procedure:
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
                self._parsed[key] = self._parse_helper(source, tree, method)
            finally:
                self._open.pop()
        return self._parsed[key]

    def _parse_helper(
        self, source: Source, tree: ast.FunctionDef, method: bool
    ) -> ir.Helper | ir.Procedure:
        check_signature(source, tree, method)
        arguments = tree.args.args
        is_procedure = isinstance(tree.returns, ast.Constant) and tree.returns.value is None
        env = Environment(
            {arguments[0].arg: False} if method else {}, in_action=True, writable=is_procedure
        )
        parameters = []
        for argument in arguments[1 if method else 0 :]:
            type_ = read_value_type(source, _annotation(source, argument))
            parameters.append((env.bind(argument.arg, type_), type_))
        doc, place = docstring(tree), source.place(tree)
        if tree.returns is None:
            source.error(
                tree,
                f"`{tree.name}` does not say what it returns",
                "add `-> bool` or another type, or `-> None` if it changes variables",
            )
        if is_procedure:
            body = BodyParser(source, self, env).block(tree.body)
            return ir.Procedure(tree.name, tuple(parameters), body, doc, place)
        expression = BodyParser(source, self, env).value_body(
            tree.body, read_value_type(source, tree.returns), tree
        )
        return ir.Helper(tree.name, tuple(parameters), expression, doc, place)


def decoration(tree: ast.FunctionDef) -> str:
    """The kind of a method by its text alone.

    The parser asks the live function instead: `Definition.kind`.
    """
    written = (
        ast.unparse(decorator).partition("(")[0].rpartition(".")[2]
        for decorator in tree.decorator_list
    )
    return next((name for name in written if name in KINDS), "init" if tree.name == "init" else "")


def check_signature(source: Source, tree: ast.FunctionDef, method: bool = True) -> None:
    """Refuse parameters that are not plain and positional."""
    given = tree.args
    special = [
        *given.posonlyargs,
        *given.kwonlyargs,
        *(a for a in (given.vararg, given.kwarg) if a),
    ]
    if special:
        source.error(
            special[0],
            f"the parameter `{special[0].arg}` of `{tree.name}` uses `*`, `**` or `/`",
            f"write {special[0].arg}: type",
        )
    if given.defaults:
        source.error(
            given.defaults[0], f"a parameter of `{tree.name}` has a default value", "remove it"
        )
    if method and not given.args:
        source.error(tree, f"`{tree.name}` has no `self`", "make `self` its first parameter")


def _annotation(source: Source, argument: ast.arg) -> ast.expr:
    if argument.annotation is None:
        source.error(
            argument,
            f"the parameter `{argument.arg}` has no type",
            f"write {argument.arg}: Node, or another sort, a @record or Quorum[Node]",
        )
    return argument.annotation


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


def read_protocol(cls: type, base: type) -> Reading:
    """The IR of a protocol class, and the objects that it was made from."""
    definitions = _definitions(cls, base)
    whole = _protocol(cls, definitions)
    found = drop_switches(cls, whole)
    types = _types(*found.variables, found.init, *found.actions, *found.properties)
    found = with_sorts(found, types)
    check_protocol(found)
    types += _types(*(value for mapping in found.refinements for _, value in mapping.assignments))
    unused = definitions.unused()
    methods = {name: method for name, method in definitions.methods.items() if name not in unused}
    functions = list(definitions.functions.values())
    snapshots = tuple(definitions.snapshots.values())
    reading = Reading(whole, found, methods, functions, definitions.numbers, types, snapshots)
    return replace(reading, helpers=definitions.helpers(), theorems=tuple(definitions.theorems))


def with_sorts(found: ir.ProtocolIR, types: list[Type] | None = None) -> ir.ProtocolIR:
    """The IR with the sorts that it mentions. `types` are its types, if they are known."""
    types = types or _types(*found.variables, found.init, *found.actions, *found.properties)
    sorts = sorted((t for t in types if isinstance(t, SortType)), key=lambda s: s.name)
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
        init = _action(definitions, definitions.methods["init"])
        _check_init(definitions, init)
    actions, properties, refinements = [], [], []
    lane: tuple[str, SortType] | None = None
    dropped = dropped_actions(cls, definitions.methods)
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
                    actions.append(definitions.action(method))
                case "lane":
                    lane = name, _lane_sort(method.source, method.tree)
                case "refines":
                    refinements.append(_refinement(definitions, method))
                case kind if kind in ir.TEMPORAL:
                    properties.append(_temporal(definitions, method.source, method.tree, kind))
                case kind if kind in PROPERTY_KINDS:
                    properties.append(_property(definitions, method))
                case "progress":
                    theorem = _temporal(definitions, method.source, method.tree, "progress")
                    definitions.theorems.append(theorem)
                case kind if kind in ("", *MARKED_HELPERS) and name in definitions.members.roots:
                    definitions.method(method.source, method.tree, name)
    if definitions.errors:
        raise SpecError.of(definitions.errors)
    if not definitions.variables:
        source.error(
            tree,
            f"{cls.__name__} has no variables",
            "declare one in the class body: `leader: Option[Node]`",
        )
    if not actions:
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
        actions=tuple(actions),
        properties=tuple(properties),
        refinements=tuple(refinements),
        rules=tuple(definitions.rules.items()),
        named_elements=tuple(definitions.named_elements),
        tables=tuple(definitions.tables),
        lane=lane,
        place=source.place(tree),
    )


def _names_in(cls: type, attribute: str) -> tuple[str, ...]:
    """The names of methods that an attribute of the class lists."""
    names = getattr(cls, attribute, ())
    if not isinstance(names, tuple) or not all(
        isinstance(name, str) and hasattr(cls, name) for name in names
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
        for item in ir.walk_all(definitions)
        if isinstance(item, (ir.Variable, ir.Expr, ir.Binder))
    )
    return closure(
        dict.fromkeys(item.of if isinstance(item, ir.SortSize) else item.type for item in typed)
    )


def _declare(definitions: Definitions, declared: Declaration) -> None:
    """Enter a state variable or a constant; the literal below it, if any, documents it."""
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


def _action(definitions: Definitions, method: Definition) -> ir.Action:
    source, tree = method.source, method.tree
    check_signature(source, tree)
    arguments = tree.args.args
    if tree.returns is not None and ast.unparse(tree.returns) != "None":
        source.error(
            tree.returns,
            f"the action `{tree.name}` returns {ast.unparse(tree.returns)}",
            "an action returns nothing: write `-> None`",
        )
    env = Environment({arguments[0].arg: False}, in_action=True, writable=True)
    annotated = [(a.arg, _annotation(source, a)) for a in arguments[1:]]
    types = [_parameter_type(source, node) for _, node in annotated]
    names = [env.bind(name, type_) for (name, _), (type_, _) in zip(annotated, types, strict=True)]
    errors = len(definitions.errors)
    body = _body(definitions, method, env)
    parameters: list[ir.Binder] = []
    for (_, node), name, (type_, domain) in zip(annotated, names, types, strict=True):
        chosen = domain or _membership_domain(body, name, [p.name for p in parameters])
        if chosen is None and method.kind == "init":
            chosen = _any_value(source, node, name, type_)
        if chosen is None:
            if definitions.errors[errors:]:
                # The refused line may be the guard that gives the parameter its values.
                raise definitions.errors[errors]
            found = f"the parameter `{name}: {type_}` would go through every possible {type_}"
            source.error(node, found, _instead_of_parameter(name, type_, body))
        parameters.append(ir.Binder(name, type_, chosen))
    _check_shared_maps(definitions, body)
    return ir.Action(
        tree.name,
        tuple(parameters),
        tuple(body),
        docstring(tree),
        source.place(tree),
        _caption(method),
    )


def _any_value(source: Source, node: ast.expr, name: str, type_: Type) -> ir.Domain:
    """The domain of a parameter of `init` that is a map, a record or another composed value."""
    for part in closure([type_]):
        is_wide_set = isinstance(part, SetType) and len(closure([part.of])) > 1
        if is_wide_set or isinstance(part, SeqType | WindowType):
            found = f"the parameter `{name}: {type_}` would go through every possible {part}"
            source.error(node, found, "choose its parts as parameters, and build it from them")
    return ir.TypeDomain(type_)


def _instead_of_parameter(name: str, type_: Type, body: list[ir.Statement]) -> str:
    """What to write instead of a parameter of an action that has too many values."""
    if isinstance(type_, MapType):
        return "only `init` can choose a whole map; let an action choose one key and its value"
    if isinstance(type_, RecordType) and _is_tested_by_helper(name, body):
        fields = ", ".join(f"{field}: {of}" for field, of in type_.fields)
        made = f"{type_}({', '.join(field for field, _ in type_.fields)})"
        return f"take its fields as parameters ({fields}), and begin with {name} = {made}"
    return f"start the action with require({name} in self.x), where x is a set of them"


def _is_tested_by_helper(name: str, body: list[ir.Statement]) -> bool:
    """Whether an action begins with a guard such as `require(e in EDGES)`."""
    match body:
        case [ir.Require(condition=ir.Call(arguments=[ir.Name(name=tested), *_])), *_]:
            return tested == name
    return False


def _check_shared_maps(definitions: Definitions, body: list[ir.Statement]) -> None:
    """Refuse a change of an entry after `self.x = c`: under CPython, it would also change c."""
    writes = [
        s for s in ir.walk_all(tuple(body)) if isinstance(s, ir.Store | ir.Insert | ir.Remove)
    ]
    changed = {statement.variable for statement in writes if statement.keys}
    for statement in writes:
        name = definitions.shared_maps.get(statement.place)
        if name and statement.variable in changed:
            copy_ = map_form(definitions.variables[statement.variable].type, name)
            found = f"this step also changes an entry of `{statement.variable}`"
            raise statement.place.error(f"{found}, so it needs a copy of `{name}`; write {copy_}")


def _check_init(definitions: Definitions, init: ir.Action) -> None:
    for item in ir.walk(init):
        if isinstance(item, ir.Call) and item.helper.name in definitions.enabling:
            raise item.place.error("`init` has no state yet, so it cannot use `enabled`; remove it")


def _caption(method: Definition) -> str:
    """An action's caption, or that of the action that it extends, if this has the
    same parameters.
    """
    own = read_caption(method.source, method.tree) if method.kind == "action" else ""
    if own or method.above is None or _parameter_names(method.above) != _parameter_names(method):
        return own
    return _caption(method.above)


def _parameter_names(method: Definition) -> list[str]:
    return [argument.arg for argument in method.tree.args.args]


def _lane_sort(source: Source, tree: ast.FunctionDef) -> SortType:
    """The sort whose elements are the lanes: that of the only parameter."""
    types = [read_type(source, _annotation(source, a)) for a in tree.args.args[1:]]
    if len(types) == 1 and isinstance(types[0], SortType):
        return types[0]
    source.error(
        tree,
        f"`{tree.name}` does not sum up an element of a sort",
        "write `def summary(self, n: Node) -> str`",
    )


def _body(definitions: Definitions, method: Definition, env: Environment) -> list[ir.Statement]:
    """An action's statements.

    A call of `super()` stands for the statements of the same action in the base class.
    """
    source, tree, above = method.source, method.tree, method.above
    statements = without_docstring(tree.body)
    parameters = [a.arg for a in tree.args.args[1:]]
    call = f"super().{tree.name}({', '.join(parameters)})"
    at = next((i for i, s in enumerate(statements) if ast.unparse(s) == call), None)
    parser = BodyParser(source, definitions, env)
    if at is None:
        if above is not None and above.kind in ("action", "init") and not method.may_replace:
            source.error(
                tree,
                f"`{tree.name}` would replace the method of the base class",
                f"begin with `{call}`, then set only history variables and variables of this "
                "class; or declare a variant: `class Name(Base, variant=True)`",
            )
        return list(parser.block(tree.body))
    if above is None:
        source.error(statements[at], f"no base class has `{tree.name}`", "remove this call")
    if [a.arg for a in above.tree.args.args[1:]] != parameters:
        source.error(
            tree,
            f"`{tree.name}` has other parameters than in the base class",
            f"write def {tree.name}({', '.join(a.arg for a in above.tree.args.args)})",
        )
    check_signature(above.source, above.tree)
    inherited = _body(definitions, above, env)
    # CPython evaluates the locals before all guards. Only the guards that may give a parameter its
    # values must stay in front.
    leading = takewhile(lambda s: isinstance(s, ir.Require), inherited)
    guards = max(
        (
            i
            for i, s in enumerate(leading, start=1)
            if isinstance(s, ir.Require) and isinstance(s.condition, ir.Member)
        ),
        default=0,
    )
    with env.inner():
        before = parser.statements(statements[:at])
        added = parser.statements(statements[at + 1 :])
    _check_extension(definitions, method, before, added)
    return [*inherited[:guards], *before, *inherited[guards:], *added]


def _check_extension(
    definitions: Definitions,
    method: Definition,
    before: list[ir.Statement],
    added: list[ir.Statement],
) -> None:
    """Refuse whatever could change what the extended action does: only locals before it, only
    history and the class's own variables after it.

    A variant may do everything after it.
    """
    name, replacing = method.tree.name, method.may_replace
    for statement in before:
        if not isinstance(statement, ir.Let):
            raise statement.place.error(
                f"`{name}` changes a variable or adds a guard before it calls super(); "
                "move this line below the call"
            )
    for item in () if replacing else ir.walk_all(tuple(added)):
        if isinstance(item, ir.Require):
            raise item.place.error(
                f"`{name}` adds a guard to the action of the base class; {_EXTENSION}"
            )
        if (
            isinstance(item, (ir.Store, ir.Insert, ir.Remove))
            and definitions.variables[item.variable].kind != "history"
        ):
            if definitions.members.adds(method, definitions.owners[item.variable]):
                continue
            raise item.place.error(
                f"`{name}` sets `{item.variable}`, a variable of the base class; {_EXTENSION}"
            )


def _parameter_type(source: Source, node: ast.expr) -> tuple[Type, ir.Domain | None]:
    """A parameter's type, and its domain where the type alone gives it."""
    if isinstance(node, ast.Subscript) and source.original_name(node.value) == "Quorum":
        sort = read_type(source, node.slice)
        if not isinstance(sort, SortType) or sort.ordered:
            source.error(
                node, f"`{sort}` has no quorums", "only an unordered sort has quorums, such as Node"
            )
        return SetType(sort), ir.QuorumDomain(sort)
    type_ = read_type(source, node)
    if isinstance(type_, (SortType, EnumType)) or type_ == BOOL:
        return type_, ir.SortDomain(type_)
    if isinstance(type_, SetType) and isinstance(type_.of, SortType):
        return type_, ir.SubsetDomain(type_.of)
    return type_, None


def _membership_domain(body: list[ir.Statement], name: str, earlier: list[str]) -> ir.Domain | None:
    """The state set that a leading `require(name in self.set)` draws a parameter from; the guard
    becomes the domain.
    """
    for i, statement in enumerate(body):
        if not isinstance(statement, ir.Require):
            return None
        match statement.condition:
            case ir.Member(element=ir.Name(name=element), set=ir.Read() as members) if (
                element == name and not statement.rule
            ):
                if all(isinstance(key, ir.Name) and key.name in earlier for key in members.keys):
                    del body[i]
                    return ir.SetDomain(members)
    return None


def _property(definitions: Definitions, method: Definition) -> ir.Property:
    source, tree, kind = method.source, method.tree, method.kind
    check_signature(source, tree)
    names, called = [a.arg for a in tree.args.args], f"the {kind.replace('_', ' ')} `{tree.name}`"
    on_step = len(names) == 2
    if len(names) not in (1, 2) or (kind == "action_property") != on_step and kind != "witness":
        wanted = (
            "self and `after`, the state after the step"
            if kind == "action_property"
            else "self only"
        )
        source.error(
            tree, f"{called} has the parameters ({', '.join(names)})", f"it takes {wanted}"
        )
    if tree.returns is not None and ast.unparse(tree.returns) != "bool":
        source.error(
            tree.returns,
            f"{called} returns {ast.unparse(tree.returns)}",
            "a property is true or false: write `-> bool`",
        )
    env = Environment({name: i == 1 for i, name in enumerate(names)}, in_action=False)
    body = BodyParser(source, definitions, env).value_body(tree.body, BOOL, tree, is_tested=True)
    topic = _topic(method) if kind == "lemma" else ""
    uses = method.mark.uses if method.mark else ()
    if not isinstance(uses, tuple) or not all(isinstance(name, str) for name in uses):
        source.error(
            tree,
            f"`uses` of the lemma `{tree.name}` is not a tuple of names",
            'write uses=("other_lemma",)',
        )
    return ir.Property(
        tree.name,
        "invariant" if kind == "lemma" else kind,
        on_step,
        body,
        docstring(tree),
        source.place(tree),
        topic,
        uses=uses,
    )


def _temporal(
    definitions: Definitions, source: Source, tree: ast.FunctionDef, kind: str
) -> ir.Property:
    check_signature(source, tree)
    is_pair = kind in ("leads_to", "progress")
    wanted = "tuple[bool, bool]" if is_pair else "bool"
    if tree.returns is not None and ast.unparse(tree.returns) != wanted:
        source.error(
            tree.returns,
            f"`{tree.name}` returns {ast.unparse(tree.returns)}",
            f"with @{kind}, write `-> {wanted}`",
        )
    env = Environment({tree.args.args[0].arg: False}, in_action=False)
    parameters = []
    for argument in tree.args.args[1:]:
        type_, domain = _parameter_type(source, _annotation(source, argument))
        is_quorum = kind == "progress" and isinstance(domain, ir.QuorumDomain)
        if domain is None or not (is_quorum or isinstance(domain, ir.SortDomain)):
            source.error(
                argument,
                f"the parameter `{argument.arg}` of `{tree.name}` is a {type_}",
                f"use a sort, {'a quorum, ' * (kind == 'progress')}an enumeration or bool",
            )
        parameters.append(ir.Binder(env.bind(argument.arg, type_), type_, domain))

    def condition(statements: list[ast.stmt]) -> ir.Expr:
        with env.inner():
            return BodyParser(source, definitions, env).value_body(
                statements, BOOL, tree, is_tested=True
            )

    premise = condition(_side(source, tree, 0)) if is_pair else None
    body = condition(tree.body if premise is None else _side(source, tree, 1))
    return ir.Property(
        tree.name,
        kind,
        False,
        body,
        docstring(tree),
        source.place(tree),
        "",
        tuple(parameters),
        premise,
    )


def _side(source: Source, tree: ast.FunctionDef, side: int) -> list[ast.stmt]:
    """The body of a `@leads_to`, changed to return only one of its two conditions."""
    changed = copy.deepcopy(tree)
    for node in ast.walk(changed):
        match node:
            case ast.Return(value=ast.Tuple(elts=[_, _] as pair)):
                node.value = pair[side]
            case ast.Return():
                source.error(
                    node,
                    f"`{tree.name}` does not return two conditions",
                    "write `return p, q`: whenever p is true, q is true then or later",
                )
    return changed.body


def _topic(method: Definition) -> str:
    topic = method.mark.argument if method.mark else None
    if not isinstance(topic, str) or not topic.strip():
        decorator = next(iter(method.tree.decorator_list), method.tree)
        method.source.error(
            decorator,
            f"the lemma `{method.tree.name}` has no topic",
            'write one in quotes: @lemma("votes")',
        )
    return topic


def _refinement(definitions: Definitions, method: Definition) -> ir.Refinement:
    source, tree = method.source, method.tree
    target = method.mark.argument if method.mark else None
    if target is None or isinstance(target, str):
        source.error(tree, "`@refines` does not name a protocol", "write @refines(Voting)")
    abstract = getattr(target, "__name__", repr(target))
    target_ir: ir.ProtocolIR | None = getattr(target, "ir", None)
    if not isinstance(target, type) or target_ir is None:
        decorator = next(iter(tree.decorator_list), tree)
        source.error(
            decorator,
            f"`{abstract}` is not a protocol",
            "name the protocol that this one refines, and import it",
        )
    check_signature(source, tree)
    if len(tree.args.args) != 1:
        source.error(
            tree,
            f"the refinement mapping `{tree.name}` has more parameters than self",
            "remove them",
        )
    env = Environment({tree.args.args[0].arg: False}, in_action=False)
    parser = BodyParser(source, definitions, env)
    statement, *more = without_docstring(tree.body) or tree.body
    call = statement.value if isinstance(statement, ast.Return) and not more else None
    if not (
        isinstance(call, ast.Call)
        and source.value_of(call.func) == getattr(target, "state_of", None)
        and not call.args
    ):
        source.error(
            statement,
            f"a refinement mapping is one line that returns a state of {abstract}",
            f"write `return {abstract}.state_of(x=...)`, with every variable of {abstract}",
        )
    given = {k.arg: k.value for k in call.keywords if k.arg}
    # A mapping need not know the optional parts of the abstract protocol.
    target = target._without_parts()  # type: ignore[attr-defined]  # it is a protocol
    wanted = {v.name: v.type for v in target.ir.variables}
    if set(given) != set(wanted):
        source.error(
            call,
            f"the mapping sets {', '.join(given) or 'nothing'}",
            f"it must set every variable of {target.__name__}, and no others: {', '.join(wanted)}",
        )
    assignments = tuple((name, parser.kept(given[name], type_)) for name, type_ in wanted.items())
    return ir.Refinement(tree.name, target, assignments, docstring(tree), source.place(tree))
