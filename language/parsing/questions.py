"""Parses a question: an expression about one state, such as `choosable(1, 1, q)`.

A question may come from a link, so its text is not trusted. CPython runs it only after the parser
has accepted it as an expression of the spec. As a second barrier, it has no strings, no private
names, no modules, and only a few of Python's built-in functions.
"""

import ast
import builtins
import itertools
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from enum import Enum, EnumMeta
from types import CodeType
from typing import Any

from ionian.errors import IonianError
from ionian.language import ir, values
from ionian.language.element_names import distinct_prefix, initial_of
from ionian.language.errors import SpecError, did_you_mean, nearest_or
from ionian.language.execution.action_arguments import enabled
from ionian.language.introspection.parse_record import parser_lock, reading_of
from ionian.language.introspection.snapshots import is_fixed
from ionian.language.parsing.body_parser import BodyParser
from ionian.language.parsing.definitions import Definitions
from ionian.language.parsing.environment import Environment
from ionian.language.parsing.parser import definitions_of
from ionian.language.parsing.signatures import parameter_type
from ionian.language.rewriting.conversions import Conversion, converted
from ionian.language.source import Source
from ionian.language.types import (
    BOOL,
    EnumType,
    KeyType,
    MapType,
    RecordType,
    SeqType,
    SortType,
    Type,
    WindowType,
)

MAX_LENGTH = 300
_MAX_NUMBER = 1000
_MAX_PARSED = 100_000
"""The limit on the nodes of the IR, summed over all parts of a question."""
_TOO_DEEP = "it is nested too deeply; ask for its parts"
_FILE = "<question>"
_COUNT = "__count__"
_OF_PYTHON = "abs all any bool enumerate frozenset int len list max min range set sorted sum zip"
_BUILTINS = {name: getattr(builtins, name) for name in _OF_PYTHON.split()}
_OF_LANGUAGE = "Map Set first is_majority is_quorum next_in_ring previous_in_ring quorums subsets"
_NO_STRINGS = "the spec language has no strings"
_SHOWN_CONSTANTS = {"none": "None", "true": "True", "yes": "True", "false": "False", "no": "False"}
_REFUSED = (ast.Lambda, ast.NamedExpr, ast.JoinedStr, ast.Await, ast.Yield, ast.YieldFrom)


class QuestionError(IonianError):
    """An expression cannot be shown."""

    def __init__(self, text: str, problem: str) -> None:
        shown = text if len(text) <= 60 else f"{text[:57]}..."
        super().__init__(f"cannot show `{shown}`: {problem}")
        self.problem = problem


@dataclass(frozen=True)
class Question:
    """An expression that the parser has accepted."""

    text: str
    elements: Mapping[str, values.Sort]
    """The elements that it names as reports do, such as `n1`."""
    free: Mapping[str, ir.Domain]
    """The arguments and keys that it leaves open, each with the values that it can have."""
    properties: tuple[str, ...]
    reads: frozenset[str]
    """The variables that it reads, also through helpers and properties."""
    _code: CodeType
    _names: Mapping[str, Any]

    def value(self, frame: Any, chosen: Mapping[str, Any], count: Callable[[int], bool]) -> Any:
        """The value in a state, for a choice of the free names.

        `count` is told the iterations of each loop, so that it can end an endless question.
        """

        def counted_range(*bounds: int) -> range:
            count(max(map(abs, bounds)))
            return range(*bounds)

        names = {**self._names, **self.elements, **chosen, "self": frame, _COUNT: count}
        names |= {name: getattr(frame, name)() for name in self.properties}
        return eval(self._code, {**names, "__builtins__": _BUILTINS | {"range": counted_range}})


def parse_question(cls: type, base: type, text: str, *, may_be_open: bool = True) -> Question:
    """A question about the states of a protocol class. Raises QuestionError if it is refused."""
    text = " ".join(text.split())
    tree = _tree_of(text)
    with parser_lock:
        definitions = definitions_of(cls, base)
        try:
            question = _Resolver(text, cls, definitions).question(tree, may_be_open)
        except SpecError as error:
            problem = error.message if error.file in ("", _FILE) else str(error)
            raise QuestionError(text, problem) from None
        except SyntaxError as error:  # only the compiler finds some, such as a repeated keyword
            raise QuestionError(text, f"Python refuses it: {error.msg}") from None
        except RecursionError:
            raise QuestionError(text, _TOO_DEEP) from None
        _prepare_helpers(cls, definitions)
    return question


def _tree_of(text: str) -> ast.expr:
    if len(text) > MAX_LENGTH:
        problem = f"it has more than {MAX_LENGTH} characters"
        raise QuestionError(text, f"{problem}; write a method of the spec, and call that")
    try:
        tree = ast.parse(text, mode="eval").body
    except SyntaxError, ValueError, MemoryError, RecursionError:
        instead = "write one as in the spec, with `==` to compare"
        raise QuestionError(text, f"it is not an expression; {instead}") from None
    for node in ast.walk(tree):
        if isinstance(node, ast.comprehension) and node.is_async:
            raise QuestionError(text, "`async for` is not allowed here; write `for`")
        if isinstance(node, ast.expr) and not _is_allowed(node):
            instead = f"use the spec's variables and helpers, and numbers up to {_MAX_NUMBER}"
            is_string = isinstance(node, ast.Constant) and isinstance(node.value, str)
            problem = f"`{ast.unparse(node)}` is not allowed here"
            raise QuestionError(text, f"{_NO_STRINGS if is_string else problem}; {instead}")
    return tree


def _is_allowed(node: ast.expr) -> bool:
    match node:
        case ast.Constant(value=value):
            return value is None or (isinstance(value, int) and value <= _MAX_NUMBER)
        case ast.Name(id=name) | ast.Attribute(attr=name):
            return not name.startswith("__")
        case ast.BinOp(op=ast.Pow() | ast.LShift()):
            return False
    return not isinstance(node, _REFUSED)


def _prepare_helpers(cls: type, definitions: Definitions) -> None:
    """Make CPython convert plain values also in a helper that only the question calls."""
    reading = reading_of(cls)
    unread = definitions.methods.keys() - reading.methods.keys() - definitions.unused()
    methods = {name: definitions.methods[name] for name in unread}
    functions = list(definitions.functions.values())
    replace(reading, methods=methods, functions=functions).install_conversions()


def _names_for(cls: type) -> dict[str, Any]:
    """The functions of the language, and the types, helpers and fixed values that a spec uses."""
    reading = reading_of(cls)
    names = {name: getattr(values, name) for name in _OF_LANGUAGE.split()} | {"enabled": enabled}
    for read in reading.definitions():
        names |= {n: v for n, v in read.seen.items() if type(v) is int or is_fixed(v)}
    names |= {read.function.__name__: read.function for read in reading.functions}
    named = (t for t in reading.types if isinstance(t, SortType | EnumType | RecordType))
    return names | {type_.name: type_.cls for type_ in named}


class _BoundedParser(BodyParser):
    """Some forms, such as `abs(x)`, repeat their operand, so each level doubles the work."""

    _work = 0

    def parse(self, node: ast.expr, expected: Type | None = None) -> ir.Expr:
        value = super().parse(node, expected)
        if self.source.file == _FILE:
            self._work += len(list(itertools.islice(ir.walk(value, False), _MAX_PARSED)))
            if self._work >= _MAX_PARSED:
                raise SpecError(_TOO_DEEP)
        return value


class _Resolver(ast.NodeTransformer):
    """Gives each name its meaning. `self.` may be left out, because reports leave it out."""

    def __init__(self, text: str, cls: type, definitions: Definitions) -> None:
        self.text, self.definitions = text, definitions
        self.names = _names_for(cls)
        self.sorts = [t for t in dict.fromkeys(reading_of(cls).types) if isinstance(t, SortType)]
        self.members = {*definitions.variables, *definitions.constants, *definitions.methods}
        self.of_one_state = {
            stated.name: stated.body
            for stated in reading_of(cls).whole.properties
            if stated.kind in ("invariant", "witness") and not stated.on_step
        }
        self.env = Environment({"self": False}, in_action=False)
        self.bound: set[str] = set()
        self.elements: dict[str, Any] = {}
        self.free: dict[str, ir.Domain] = {}
        self.properties: list[str] = []

    def question(self, tree: ast.expr, may_be_open: bool) -> Question:
        """Resolve the names, let the parser check the result, and compile it."""
        names = (node for node in ast.walk(tree) if isinstance(node, ast.Name))
        self.bound = {name.id for name in names if isinstance(name.ctx, ast.Store)}
        places = (place for node in ast.walk(tree) for place in self._open_places(node))
        for given, type_, domain in sorted(places, key=lambda place: place[0].col_offset):
            if may_be_open and not self._is_known(given.id) and given.id not in self.free:
                self._refuse_misspelt(given.id, type_)
                self.free[given.id] = domain
                self.env.bind(given.id, type_)
        tree, source = self.visit(tree), Source(_FILE, self.names)
        parsed = _BoundedParser(source, self.definitions, self.env).kept(tree)
        bodies = (self.of_one_state[name] for name in self.properties)
        reads = frozenset(ir.reads(parsed, *bodies))
        tree = converted(tree, source.edits)
        conversions = (edit for edit in source.edits.values() if isinstance(edit, Conversion))
        known = self.names | {each.name: each.function for each in conversions}
        properties = tuple(self.properties)
        code = _compiled(tree)
        return Question(self.text, self.elements, self.free, properties, reads, code, known)

    def visit_Call(self, node: ast.Call) -> ast.AST:
        """A spec cannot call a property, but a question can ask whether one is true."""
        if (name := self._member_in(node.func)) in self.of_one_state and not node.args:
            return self._property(name, node)
        return self.generic_visit(node)

    def visit_Name(self, node: ast.Name) -> ast.AST:
        """A member of the spec gets its `self.`, and an element its type."""
        name = node.id
        if name in (*self.bound, *self.env.locals, "self"):
            return node
        if name in self.of_one_state:
            return self._property(name, node)
        if name in self.members:
            state = ast.copy_location(ast.Name("self", ast.Load()), node)
            return ast.copy_location(ast.Attribute(state, name, ast.Load()), node)
        if sorts := self._sorts_with(name):
            if sorts[1:]:
                names = " or ".join(distinct_prefix(sort.cls) + name[1:] for sort in sorts)
                raise QuestionError(self.text, f"several sorts have `{name}`; write {names}")
            cls = sorts[0].cls
            number = _number_after(distinct_prefix(cls), name) or int(name[1:])
            self.elements[name] = cls(number - 1)
            self.env.bind(name, sorts[0])
        elif not self._is_known(name):
            otherwise = "write a variable or a helper of the spec or of its proof"
            instead = nearest_or(name, [*self.members, *self.names], otherwise)
            if meant := self._values_shown_as(name):
                instead = f"did you mean {' or '.join(f'`{value}`' for value in meant)}?"
            raise QuestionError(self.text, f"unknown name `{name}`; {instead}")
        return node

    def _values_shown_as(self, word: str) -> list[str]:
        """How a spec writes the values that reports show as a word, such as `leader`."""
        if word in _SHOWN_CONSTANTS:
            return [_SHOWN_CONSTANTS[word]]
        return [
            f"{name}.{member.name}"
            for name, value in self.names.items()
            if isinstance(value, EnumMeta)
            for member in list[Enum](value)
            if member.name.casefold() == word.casefold()
        ]

    def _refuse_misspelt(self, name: str, type_: Type) -> None:
        """A name that resembles one of the spec could be a typo as well as an open name."""
        is_plain = len(name) == 1 or name == str(type_).lower()
        if not is_plain and (hint := did_you_mean(name, self.members)):
            otherwise = "To leave it open, write a single letter"
            raise QuestionError(self.text, f"unknown name `{name}`{hint} {otherwise}")

    def _property(self, name: str, node: ast.expr) -> ast.Name:
        if name not in self.properties:
            self.properties.append(name)
            self.env.bind(name, BOOL)
        return ast.copy_location(ast.Name(name, ast.Load()), node)

    def _is_known(self, name: str) -> bool:
        known = (*self.bound, *self.members, *self.names, *_BUILTINS, "self")
        return name in known or bool(self._sorts_with(name))

    def _sorts_with(self, name: str) -> list[SortType]:
        """The sorts that print an element like this name."""
        unordered = [sort for sort in self.sorts if not sort.ordered]
        printing = [s for s in unordered if _number_after(distinct_prefix(s.cls), name)]
        return printing or [s for s in unordered if _number_after(initial_of(s.cls), name)]

    def _member_in(self, node: ast.expr) -> str:
        match node:
            case ast.Name(id=name) if name not in self.bound:
                return name
            case ast.Attribute(value=ast.Name(id="self"), attr=name):
                return name
        return ""

    def _open_places(self, node: ast.AST) -> Iterator[tuple[ast.Name, Type, ir.Domain]]:
        """The plain names among keys, positions, and the arguments of a helper."""
        definitions = self.definitions
        match node:
            case ast.Subscript(value=owner, slice=key):
                keys = key.elts if isinstance(key, ast.Tuple) else [key]
                for given, sort in zip(keys, _keys_of(self._type_of(owner)), strict=False):
                    if isinstance(given, ast.Name):
                        yield given, sort, ir.SortDomain(sort)
            case ast.Call(func=called, args=arguments):
                method = definitions.methods.get(self._member_in(called))
                if method is None or method.kind:
                    return
                for given, parameter in zip(arguments, method.tree.args.args[1:], strict=False):
                    written = parameter.annotation
                    if isinstance(given, ast.Name) and written and not self._is_known(given.id):
                        type_, domain = parameter_type(method.source, written, definitions.quorums)
                        if domain is not None:
                            yield given, type_, domain

    def _type_of(self, node: ast.expr) -> Type | None:
        """The type of a variable, or of one of its entries."""
        if not isinstance(node, ast.Subscript):
            variable = self.definitions.variables.get(self._member_in(node))
            return variable.type if variable else None
        match self._type_of(node.value):
            case MapType(value=entry) | SeqType(of=entry) | WindowType(of=entry):
                return entry
        return None


def _number_after(prefix: str, name: str) -> int | None:
    found = re.fullmatch(prefix + "([1-9][0-9]{0,2})", name)
    return int(found[1]) if found else None


def _keys_of(type_: Type | None) -> tuple[KeyType, ...]:
    if isinstance(type_, SeqType | WindowType):
        return (type_.index,)
    return type_.keys if isinstance(type_, MapType) else ()


def _compiled(tree: ast.expr) -> CodeType:
    """The code of an expression in which each loop counts its iterations."""
    for node in list(ast.walk(tree)):
        if isinstance(node, ast.comprehension):
            node.ifs.insert(0, ast.Call(ast.Name(_COUNT, ast.Load()), [ast.Constant(1)], []))
    return compile(ast.fix_missing_locations(ast.Expression(tree)), _FILE, "eval")
