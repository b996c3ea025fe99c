"""Reads a marked function from its source, and refuses all that the two users could not share.

Most limits keep the proof sound. A message means the same to its sender and its receiver, so
`carries` reads only the message. A clause must survive the steps of other nodes, so it reads only
the node's own variables, and sets that never lose a member.
"""

import ast
import builtins
import dataclasses
import enum
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from types import FunctionType
from typing import NoReturn

from ionian.conformance.mappings.decorators import Kind, Marked
from ionian.conformance.mappings.limits import is_of_a_node
from ionian.conformance.mappings.set_syntax import Holder, SetReader, SetSyntax, is_over_followers
from ionian.conformance.mappings.spec_types import Mismatch, mismatches, type_of_part
from ionian.language import ir, types
from ionian.language.errors import did_you_mean, nearest_or, shown_place
from ionian.language.source import (
    count,
    docstring,
    first_line,
    module_tree,
    without_docstring,
)
from ionian.spec.language import SpecError
from ionian.type_hints import field_types, short_name

_PARAMETERS = {
    Kind.CARRIES: ("m, spec",),
    Kind.EXPLAINS: ("node, spec", "node, m, spec"),
    Kind.CLAUSE: ("node, spec",),
}
_STATEMENTS = {
    Kind.CARRIES: "`if`, `assert`, `NAME = ...` and steps such as `spec.ACTION(m.sender, ...)`",
    Kind.EXPLAINS: "`if`, `NAME = ...` and steps such as `spec.ACTION(node.id, ...)`",
    Kind.CLAUSE: "`if`, `assert`, `NAME = ...` and `for` over followers, a set or a dict",
}
_COMPARISONS = (ast.Eq, ast.NotEq, ast.Is, ast.IsNot, ast.Lt, ast.LtE, ast.Gt, ast.GtE)
_SCALARS = (int, bytes, enum.Enum, type(None))
_HOLDERS: Mapping[type, Holder] = {
    set: Holder.SET,
    frozenset: Holder.SET,
    dict: Holder.DICT,
    tuple: Holder.TUPLE,
}


@dataclass(frozen=True)
class Vocabulary:
    """The names that a function may use."""

    spec: ir.ProtocolIR
    reserved_actions: Collection[str]
    """Those that only the checkers may take, because they say what really happened to a node."""
    own_variables: Collection[str]
    """The spec's maps whose entries for a node change only in the calls of that node."""
    growing_sets: Collection[str]
    messages: Mapping[str, type]
    examples: Mapping[str, object]
    """A `node` and one of its `followers`. Without them, their fields are not checked."""
    refused: Mapping[type, str]
    """Classes of constants that would never be equal to anything, each with advice."""
    nodes: type
    """The sort of the nodes that have variables of their own."""
    machines: Mapping[str, Collection[type]]
    """If `node` is one of several machines: their names, each with the messages that it takes.

    The first one has the node's variables. `examples` has each under its name.
    """
    translated: Collection[type]
    """The code's records that a function may use as values. They stand for those of the spec."""
    proposals: str
    """The set of a leader's proposals, if `@explains` may name it to replace the shipped step."""
    quorum_tests: Mapping[str, str]
    """Each call that tests a set `S` for a quorum, with an expression that means the same."""


@dataclass(frozen=True)
class MappingFunction:
    """A function that has been checked."""

    kind: Kind
    name: str
    sentence: str
    place: ir.Place
    variable: str
    uses: tuple[str, ...]
    rule: str
    messages: tuple[type, ...]
    """The classes of `m`; empty if it has no such parameter."""
    body: Sequence[ast.stmt]
    constants: Mapping[ast.expr, object]
    """The value of each expression that names something in the module."""
    actions: frozenset[str]
    variables: frozenset[str]
    fields: frozenset[str]
    """The names of all attributes that it reads."""
    machine: str
    """The machine that `node` is, if a node has several."""
    proposes: bool
    """Whether its step replaces the one with which a leader proposes."""
    leader_actions: frozenset[str]
    """Those of its actions whose first argument is not the acting node."""
    set_syntax: SetSyntax
    is_early: bool
    """Whether its steps come before the shipped ones."""

    def __str__(self) -> str:
        return f"`{self.name}` ({shown_place(self.place.file, self.place.line)})"

    def fits(self, spec: ir.ProtocolIR) -> bool:
        """Whether a spec has all that it names. One without disks lacks some variables."""
        names = {each.name for each in spec.actions} | {each.name for each in spec.variables}
        return self.actions | self.variables <= names


def can_be_explained(variable: ir.Variable) -> bool:
    """Whether a node's entry of a map can equal one of its fields."""
    is_plain = not isinstance(variable.value_type, types.SeqType | types.SetType)
    return len(variable.keys) == 1 and is_plain


def refuse_repeated_names(file: str) -> None:
    """Raise SpecError if a `def` replaces a marked function, which would then be lost silently."""
    lines: dict[str, int] = {}
    for tree in module_tree(file).body:
        if isinstance(tree, ast.FunctionDef):
            if tree.name in lines:
                problem = f"`{tree.name}` replaces the function in line {lines[tree.name]}"
                raise SpecError(f"{problem}; give each its own name", file, tree.lineno, 1)
            if any(_decorator_name(each) in _PARAMETERS for each in tree.decorator_list):
                lines[tree.name] = tree.lineno


def _decorator_name(node: ast.expr) -> str:
    return ast.unparse(node).partition("(")[0].rpartition(".")[2]


def read_function(marked: Marked, vocabulary: Vocabulary) -> MappingFunction:
    """Check a function. Raises SpecError, with the place of the first fault."""
    function = marked.function
    assert isinstance(function, FunctionType), "only such are collected"
    code = function.__code__
    for tree in module_tree(code.co_filename).body:
        if isinstance(tree, ast.FunctionDef) and first_line(tree) == code.co_firstlineno:
            return _Reader(marked, function, vocabulary).read(tree)
    problem = f"write `@{marked.kind}` above a `def` at the top level of the file"
    raise SpecError(problem, code.co_filename, code.co_firstlineno, 1)


class _Reader:
    """Checks one function. `names` are the parameters and the local names that are in scope."""

    def __init__(self, marked: Marked, function: FunctionType, vocabulary: Vocabulary) -> None:
        self._marked, self._kind = marked, marked.kind
        self._file, self._globals = function.__code__.co_filename, function.__globals__
        self._vocabulary, self._spec = vocabulary, vocabulary.spec
        self._messages: tuple[type, ...] = ()
        self._follower = self._machine = ""
        self._leader_actions: set[str] = set()
        self._constants: dict[ast.expr, object] = {}
        self._assigned: dict[str, ast.expr] = {}
        self._actions: set[str] = set()
        self._variables: set[str] = set()
        self._fields: set[str] = set()
        self._sets, self._is_in_a_loop = SetReader(self, vocabulary.quorum_tests), False

    def read(self, tree: ast.FunctionDef) -> MappingFunction:
        marked, names = self._marked, self._parameters(tree)
        proposes = bool(marked.variable) and marked.variable == self._vocabulary.proposals
        if proposes and marked.before:
            self.fail(tree, "this step replaces the shipped one; remove `before`")
        elif proposes:
            self._demand_machine(tree, "Proposer", "proposes")
        elif marked.variable:
            self._explained(tree, marked.variable)
        elif self._kind is Kind.EXPLAINS and "m" not in names:
            self.fail(tree, 'name a variable, as in `@explains("commit_index")`, or add `m`')
        body = without_docstring(tree.body)
        self._block(body, names)
        if self._kind is Kind.EXPLAINS and not self._actions:
            self.fail(tree, f"`{tree.name}` takes no step; call `spec.ACTION(node.id, ...)`")
        return MappingFunction(
            self._kind,
            tree.name,
            docstring(tree).partition("\n")[0] or f"The assertions of `{tree.name}` hold.",
            self._place(tree),
            "" if proposes else marked.variable,
            (marked.uses,) if isinstance(marked.uses, str) else tuple(marked.uses),
            marked.rule,
            self._messages,
            body,
            self._constants,
            frozenset(self._actions),
            frozenset(self._variables),
            frozenset(self._fields),
            self._machine,
            proposes,
            frozenset(self._leader_actions),
            self._sets.syntax,
            marked.before,
        )

    def _place(self, at: ast.stmt | ast.expr | ast.arg) -> ir.Place:
        return ir.Place(self._file, at.lineno, at.col_offset + 1)

    def fail(self, at: ast.stmt | ast.expr | ast.arg, problem: str) -> NoReturn:
        """Raise SpecError."""
        raise self._place(at).error(problem)

    def _unknown(self, at: ast.stmt | ast.expr, what: str, name: str, known: Iterable[str]) -> None:
        known = sorted(known)
        if name not in known:
            advice = nearest_or(name, known, f"write one of {', '.join(known)}")
            self.fail(at, f"`{name}` is not {what}; {advice}")

    # --- The head

    def _parameters(self, tree: ast.FunctionDef) -> set[str]:
        given = {each.arg: each for each in tree.args.args}
        if ", ".join(given) not in _PARAMETERS[self._kind]:
            wanted = " or ".join(f"`({each})`" for each in _PARAMETERS[self._kind])
            self.fail(tree, f"a function with `@{self._kind}` has the parameters {wanted}")
        if "m" in given:
            if given["m"].annotation is None:
                self.fail(given["m"], "name the class of `m`, as in `m: messages.AppendEntries`")
            self._messages = self._classes_in(given["m"].annotation)
        if "node" in given and self._vocabulary.machines:
            self._read_machine(given["node"])
        return set(given)

    def _read_machine(self, node: ast.arg) -> None:
        machines = self._vocabulary.machines
        if node.annotation is None:
            self.fail(node, "name the machine that `node` is, as in `node: paxos.Acceptor`")
        self._machine = ast.unparse(node.annotation).rpartition(".")[2]
        self._unknown(node.annotation, "a machine of the code", self._machine, machines)
        for kind in self._messages:
            if kind not in machines[self._machine]:
                taken = ", ".join(each.__name__ for each in machines[self._machine])
                self.fail(node, f"no {self._machine} gets {kind.__name__}; write one of {taken}")

    def _demand_machine(self, at: ast.stmt | ast.expr, wanted: str, does: str) -> None:
        if self._machine not in ("", wanted):
            self.fail(at, f"only the {wanted} {does}; write `node: paxos.{wanted}`")

    @property
    def _owner(self) -> str:
        return next(iter(self._vocabulary.machines), "")

    def _classes_in(self, annotation: ast.expr) -> tuple[type, ...]:
        """Only the last name counts, because the spec has records of the same names."""
        if isinstance(annotation, ast.BinOp):
            return self._classes_in(annotation.left) + self._classes_in(annotation.right)
        if isinstance(annotation, ast.Constant) and isinstance(annotation.value, str):
            self.fail(annotation, "write the class of `m` without quotes")
        name = ast.unparse(annotation).rpartition(".")[2]
        self._unknown(annotation, "a message of the code", name, self._vocabulary.messages)
        return (self._vocabulary.messages[name],)

    def _explained(self, tree: ast.FunctionDef, name: str) -> None:
        variables = map(self._spec.variable, self._vocabulary.own_variables)
        plain = [each.name for each in variables if can_be_explained(each)]
        self._unknown(tree, "a variable with one plain value for each node", name, plain)
        self._demand_machine(tree, self._owner, "has variables in the spec")
        self._variables.add(name)
        state = getattr(self._vocabulary.examples.get(self._machine), "state", None)
        self._fields_of(tree, "node", ["state", name] if hasattr(state, name) else [name])

    # --- Statements

    def _block(self, body: Sequence[ast.stmt], outer: Collection[str]) -> None:
        names, kind = {*outer}, self._kind
        for statement in body:
            self._refuse_keywords(statement)
            match statement:
                case ast.If(test, then, otherwise):
                    self.test(test, names)
                    self._block(then, names)
                    self._block(otherwise, names)
                case ast.Assign([ast.Name(name)], value):
                    holder = self._sets.holder(value)
                    (self._sets.check if holder else self.value)(value, names)
                    names.add(self.new_name(statement, name, names))
                    self._assigned[name], self._sets.locals[name] = value, holder
                case ast.Assert(test) if kind is not Kind.EXPLAINS:
                    self._assertion(test, names)
                case ast.Expr(ast.Call(ast.Attribute(ast.Name("spec"), action), arguments, [])) if (
                    kind is not Kind.CLAUSE
                ):
                    self._step(statement, action, arguments, names)
                case ast.For(orelse=[]) if kind is Kind.CLAUSE:
                    self._loop(statement, names)
                case _:
                    self.fail(statement, f"`@{kind}` allows only {_STATEMENTS[kind]}")

    def _refuse_keywords(self, statement: ast.stmt) -> None:
        for call in ast.walk(statement):
            if isinstance(call, ast.Call) and call.keywords:
                name = ast.unparse(call.func)
                self.fail(call, f"pass the arguments of `{name}` by position, without names")

    def new_name(self, at: ast.stmt | ast.expr, name: str, names: Collection[str]) -> str:
        """Check that a name is free."""
        if name in names or name in ("node", "m", "max", "min", "len"):
            self.fail(at, f"`{name}` is taken, and cannot be assigned again; choose another name")
        return name

    def _loop(self, loop: ast.For, names: set[str]) -> None:
        if self._is_in_a_loop:
            problem = "a clause can refer to only one follower, or one node of a set, at a time"
            self.fail(loop, f"{problem}; remove this loop")
        if is_over_followers(loop):
            if self._vocabulary.proposals:
                self.fail(loop, "only a node of Raft has `followers`; remove this loop")
            self._follower = ast.unparse(loop.target)
            self._fields.add("followers")
        self._is_in_a_loop = True
        with self._sets.loop(loop, loop, names) as inner:
            self._block(loop.body, inner)
        self._follower, self._is_in_a_loop = "", False

    def _step(self, at: ast.stmt, action: str, arguments: list[ast.expr], names: set[str]) -> None:
        self._unknown(at, "an action of the spec", action, [a.name for a in self._spec.actions])
        if action in self._vocabulary.reserved_actions:
            reason = "it must follow a real write, crash, request or clock"
            self.fail(at, f"a mapping cannot take `{action}`, because {reason}; remove this step")
        parameters = self._spec.action(action).parameters
        wanted = [each.name for each in parameters]
        if len(arguments) != len(wanted):
            takes = f"{count(len(wanted), 'argument')} ({', '.join(wanted)})"
            self.fail(at, f"`{action}` takes {takes}; got {len(arguments)}")
        actor = "m.sender" if self._kind is Kind.CARRIES else "node.id"
        if not is_of_a_node(self._spec.action(action), self._vocabulary.nodes):
            self._leader_actions.add(action)
        elif ast.unparse(arguments[0]) != actor:
            self.fail(at, f"a node takes only its own steps; write `{actor}` as the first argument")
        else:
            self._demand_machine(at, self._owner, f"can be the first argument of `{action}`")
            arguments, parameters = arguments[1:], parameters[1:]
        self._actions.add(action)
        for argument, parameter in zip(arguments, parameters, strict=True):
            self._value_of_type(argument, parameter.type, names)

    def _assertion(self, test: ast.expr, names: set[str]) -> None:
        match test:
            case ast.Compare(member, [ast.In()], [ast.Attribute(ast.Name("spec"), variable)]):
                what = "a set of the spec from which no step removes anything"
                self._unknown(test, what, variable, self._vocabulary.growing_sets)
                self._variables.add(variable)
                whole = self._spec.variable(variable).type
                assert isinstance(whole, types.SetType), "it is among the growing sets"
                self._value_of_type(member, whole.of, names)
            case _:
                self.test(test, names)

    # --- Expressions

    def _value_of_type(self, node: ast.expr, wanted: types.Type, names: set[str]) -> None:
        self.value(node, names)
        assigned = {name: value for name, value in self._assigned.items() if name in names}
        records = [each.__name__ for each in self._vocabulary.translated]
        for at, problem in mismatches(node, wanted, self._constants, assigned, records):
            self.fail(at, problem)

    def value(self, node: ast.expr, names: set[str]) -> None:
        """Check an expression that holds no nodes."""
        for part in self._parts_of(node, names):
            self.value(part, names)

    def test(self, node: ast.expr, names: set[str]) -> None:
        """Check an expression of which only the truth matters. A set is true if it has a node."""
        if isinstance(node, ast.BoolOp):
            for operand in node.values:
                self.test(operand, names)
        elif self._sets.holder(node):
            self._sets.check(node, names)
        else:
            self.value(node, names)

    def _parts_of(self, node: ast.expr, names: set[str]) -> Sequence[ast.expr]:
        """Check an expression, except for the parts that this returns."""
        match node:
            case ast.Call(ast.Name("len"), [ast.Attribute() as of], []) if _root(of) == "m":
                self._path(of, names, is_whole=True)
                return []
            case ast.Compare(_, [ast.In() | ast.NotIn()], [ast.Attribute(ast.Name("spec"))]):
                self.fail(node, "for a shared set, `in` may only appear as `assert X in spec.SET`")
            case _ if self._sets.answers(node, names):
                return []
            case ast.Constant(value) if isinstance(value, _SCALARS):
                return []
            case ast.BoolOp(_, operands):
                return operands
            case ast.UnaryOp(ast.Not(), operand):
                self.test(operand, names)
                return []
            case ast.BinOp(left, ast.Add() | ast.Sub(), right):
                return [left, right]
            case ast.IfExp(test, then, otherwise):
                self.test(test, names)
                return [then, otherwise]
            case ast.Compare(left, operators, others):
                if not all(isinstance(each, _COMPARISONS) for each in operators):
                    self.fail(node, "a chain of comparisons cannot have `in`; join them by `and`")
                return [left, *others]
            case ast.Call(ast.Name("max" | "min"), [_, _, *_] as arguments, []):
                return arguments
            case ast.Attribute(whole, name) if self._sets.is_in_a_dict(whole):
                self._fields.add(name)
                return [whole]
            case ast.Call(function, arguments, []) if _root(function) not in names:
                self._record(node, function, len(arguments))
                return arguments
            case ast.Name() | ast.Attribute() | ast.Subscript():
                return self._path(node, names)
        self.fail(node, f"a mapping cannot use `{ast.unparse(node)}`; {_ALLOWED}")

    def holder_at(self, path: ast.expr) -> Holder | None:
        """What a field or a variable of the spec is. This checks nothing."""
        match path:
            case ast.Subscript(ast.Attribute(ast.Name("spec"), name)):
                is_known = name in self._vocabulary.own_variables
                is_a_set = is_known and type(self._spec.variable(name).value_type) is types.SetType
                return Holder.SET if is_a_set else None
        root, *names = ast.unparse(path).split(".")
        example = self._example(root) if root in ("node", self._follower) else None
        for name in names:
            example = getattr(example, name, None)
        return _HOLDERS.get(type(example))

    def held(self, path: ast.expr, names: set[str]) -> None:
        """Check such a path."""
        self._path(path, names, is_whole=True)

    def _example(self, root: str) -> object:
        name = (self._machine or "node") if root == "node" else "followers"
        return self._vocabulary.examples.get(name)

    def _record(self, at: ast.expr, function: ast.expr, given: int) -> None:
        root = _root(function)
        is_other_call = not root or (hasattr(builtins, root) and root not in self._globals)
        found = None if is_other_call else self._global(function)
        if not isinstance(found, type) or not dataclasses.is_dataclass(found):
            self.fail(at, f"`{ast.unparse(function)}` is not a record of the spec; {_ALLOWED}")
        wanted = [each.name for each in dataclasses.fields(found)]
        if given != len(wanted):
            self.fail(at, f"`{found.__name__}` has the fields {', '.join(wanted)}; got {given}")
        self._constants[function] = found

    def _path(self, node: ast.expr, names: set[str], is_whole: bool = False) -> list[ast.expr]:
        """A name with any attributes and indexes. Returns the indexes that remain to be checked."""
        root, path = _root(node), ast.unparse(node)
        if root == "spec":
            indexes: list[ast.expr] = []
            parts = types.closure([self._variable(node, indexes)])
            collections = types.SeqType | types.WindowType | types.SetType
            if not is_whole and any(isinstance(part, collections) for part in parts):
                self.fail(node, f"`{path}` holds a log or a set; read an entry, `.last` or a field")
            return indexes
        if any(isinstance(part, ast.Subscript) for part in ast.walk(node)) or not root:
            self.fail(node, f"a mapping cannot use `{path}`; {_ALLOWED}")
        if root not in names:
            self._constant(node)
        elif root in ("node", "m", self._follower):
            self._fields_of(node, root, path.split(".")[1:], is_whole)
        else:
            self._fields.update(path.split(".")[1:])  # it may be the value in a dict
        return []

    def _constant(self, node: ast.expr) -> None:
        value = self._constants[node] = self._global(node)
        if advice := self._vocabulary.refused.get(type(value)):
            self.fail(node, advice)
        if not isinstance(value, _SCALARS):
            self.fail(node, f"`{ast.unparse(node)}` is a {type(value).__name__}; {_ALLOWED}")

    def _global(self, node: ast.expr) -> object:
        root, *attributes = ast.unparse(node).split(".")
        if root not in self._globals:
            self.fail(node, f"`{root}` is not defined here; {self._how_to_define(root)}")
        found = self._globals[root]
        for name in attributes:
            if not hasattr(found, name):
                self._unknown(node, f"a part of `{root}`", name, _public(dir(found)))
            found = getattr(found, name)
        return found

    def _how_to_define(self, name: str) -> str:
        if name in self._assigned:
            return "a name that is set within an `if` or a `for` ends with it, so set it before"
        if name == "m" and self._kind is Kind.EXPLAINS:
            return "write the parameters `(node, m, spec)`"
        if name in ("node", "m"):
            return f"`@{self._kind}` has only the parameters `({_PARAMETERS[self._kind][0]})`"
        known = _public([*self._assigned, *self._globals])
        return nearest_or(name, known, "assign it first, or import it")

    def _fields_of(
        self, at: ast.stmt | ast.expr, root: str, path: list[str], is_whole: bool = False
    ) -> None:
        """Check a field of the code, such as `node.log.last_index`, as far as it is known."""
        self._fields.update(path)
        shown = ".".join([root, *path])
        if not path:
            self.fail(at, f"name a field of `{root}`")
        if root == "m":
            for kind in self._messages:
                self._field_of_message(at, kind, path, is_whole)
            return
        if shown == "node.id":  # a machine of Paxos has it in its Config
            return
        found = self._example(root)
        for name in path:
            if found is None:
                return
            if not hasattr(found, name):
                advice = _missing(name, _public(dir(found)))
                self.fail(at, f"{type(found).__name__} has no field `{name}`; {advice}")
            found = getattr(found, name)
        if not is_whole and not isinstance(found, (*_SCALARS, *self._vocabulary.translated)):
            self.fail(at, f"`{shown}` is a {type(found).__name__}; {_ALLOWED}")

    def _field_of_message(
        self, at: ast.stmt | ast.expr, kind: type, path: list[str], is_whole: bool
    ) -> None:
        declared = field_types(kind, known=self._vocabulary.translated)
        if path[0] not in declared:
            advice = _missing(path[0], declared)
            self.fail(at, f"{kind.__name__} has no field `{path[0]}`; {advice}")
        plain = [int, bool, bytes, *self._vocabulary.translated]
        allowed = [*plain, *[each | None for each in plain]]
        if not path[1:] and not is_whole and declared[path[0]] not in allowed:
            self.fail(at, f"`m.{path[0]}` is a {short_name(declared[path[0]])}; {_ALLOWED}")

    def _variable(self, node: ast.expr, indexes: list[ast.expr]) -> types.Type:
        """The type of `spec.x[node.id]`, `spec.x[node.id, p.id]`, or a part of such a value.

        It adds each index into a log to `indexes`.
        """
        if self._kind is not Kind.CLAUSE:
            self.fail(node, "only a clause can read the spec's variables; use the code's fields")
        self._demand_machine(node, self._owner, "has variables in the spec")
        match node:
            case ast.Subscript(ast.Attribute(ast.Name("spec"), name), keys):
                what = "a variable that a clause may read"
                self._unknown(node, what, name, self._vocabulary.own_variables)
                own, *others = map(
                    ast.unparse, keys.elts if isinstance(keys, ast.Tuple) else [keys]
                )
                in_loops = [text for text in self._sets.node_texts if text]
                wanted = ["node.id", *(in_loops[-1:] or ["p.id"])]
                wanted = wanted[: len(self._spec.variable(name).keys)]
                if own != "node.id" or len(others) != len(wanted) - 1 or {*others} - {*in_loops}:
                    where = (
                        " within `for p in node.followers`" if wanted[1:] and not in_loops else ""
                    )
                    advice = f"write `spec.{name}[{', '.join(wanted)}]`{where}"
                    self.fail(node, f"a clause reads only the node's own variables; {advice}")
                self._variables.add(name)
                return self._spec.variable(name).value_type
            case ast.Subscript(ast.Subscript(), index):
                indexes.append(index)
                found = type_of_part(self._variable(node.value, indexes), node)
            case ast.Attribute(ast.Subscript() | ast.Attribute()):
                found = type_of_part(self._variable(node.value, indexes), node)
            case _:
                self.fail(node, "read a variable of the spec as `spec.NAME[node.id]`")
        if isinstance(found, Mismatch):
            self.fail(*found)
        return found


_ALLOWED = (
    "a value is a number, a flag, bytes, None, a role or a record, "
    "and may use comparisons, and, or, not, if-else, +, -, max and min"
)


def _root(node: ast.expr) -> str:
    """The name with which a path such as `a.b[c].d` begins; empty for any other expression."""
    while isinstance(node, ast.Attribute | ast.Subscript):
        node = node.value
    return node.id if isinstance(node, ast.Name) else ""


def _missing(name: str, known: Iterable[str]) -> str:
    return f"add it to the code first{did_you_mean(name, known)}"


def _public(names: Iterable[str]) -> list[str]:
    return [name for name in names if not name.startswith("_")]
