"""Assigns each block that no path reaches to an exclusion, if it belongs to one.

`Excluded` is how a proof describes the code that it leaves out: by a feature's switch, by the names
of functions, or by a kind, such as error handling. `unreached_in` applies those descriptions to the
present source, so they need no line numbers, and survive a refactor.
"""

import ast
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from ionian.model_check.prove_code.code.blocks import (
    OUTCOMES,
    Block,
    Kind,
    Mark,
    Marked,
    Piece,
    mark_of,
)
from ionian.model_check.prove_code.coverage.errors import Errors
from ionian.model_check.prove_code.coverage.guarded_loops import guarded_loops
from ionian.model_check.prove_code.coverage.names import (
    Names,
    is_a_property,
    module_of,
    path_of,
    within,
)
from ionian.model_check.prove_code.coverage.switches import Switch


@dataclass(frozen=True, kw_only=True)
class Excluded:
    """The code of an exclusion. It includes each function that only such code uses.

    Functions are named as `module:Class.method`, with spaces between, and with `*` for any string.

    The proof's nodes have no tracer, so no path reaches `self.tracer(Event.DONE, self, None)`. Such
    code needs an exemption, but each exempt line is unproved. So an exclusion names the switch or
    the function, and covers no line that could also run without it.
    """

    off: Mapping[str, object] = field(default_factory=dict)
    """The fields and parameters that switch a feature on, with their values while it is off."""
    holders: str = ""
    """The classes that get these values from the caller. The same name elsewhere is ignored."""
    functions: str = ""
    """Whole functions, as long as no path enters them and no other code uses them."""
    checks: str = ""
    """The functions in which an empty branch, or an operand without effect, may stay unreached."""
    errors: bool = False
    """Whether it has all code that only raises or describes an error, or only skips the rest."""
    properties: bool = False
    """Whether it has the properties without effects that no path enters."""
    queries: frozenset[str] = frozenset()
    """The full names of further functions that count as such properties."""
    imports: bool = False
    """Whether it has the functions that only an import calls."""


@dataclass(frozen=True)
class Unreached:
    """A block that no path reaches.

    Unless it has an exclusion, it keeps the proof open.
    """

    function: Marked
    piece: Piece
    exclusion: str
    """Empty if it belongs to none."""
    is_only_tested: bool = False
    """Whether its function depends on the examples of a test. It then belongs to no exclusion."""


def unreached_in(
    names: Names,
    reached: Collection[Block],
    exclusions: Mapping[str, Excluded],
    tested: Collection[Block] = (),
) -> list[Unreached]:
    """All blocks that neither a path nor a test reaches.

    Paths cover all inputs, so what none of them reaches cannot happen. A test has only examples.
    If none reaches `if len(data) > 16 << 20: return None`, a larger input still does. So where a
    function has a statement or a branch that only a test reaches, nothing in it is excluded, and
    the examples must also give each of its conditions both values.
    """
    owners = _Owners(names, exclusions)
    entered = {block.function for block in (*reached, *tested)}
    owners.add_functions([each for each in names.functions if each.name not in entered])
    unreached = []
    for function in names.functions:
        code = {b: piece for b, piece in function.pieces.items() if piece.kind not in OUTCOMES}
        is_only_tested = any(block in tested and block not in reached for block in code)
        idle: set[ast.AST] = set(guarded_loops(function.tree, names))
        for block, piece in (function.pieces if is_only_tested else code).items():
            is_idle = not is_only_tested and idle.issuperset(piece.nodes)
            if block not in reached and block not in tested and not is_idle:
                exclusion = "" if is_only_tested else owners.of(piece.nodes)
                unreached.append(Unreached(function, piece, exclusion, is_only_tested))
    return unreached


def _matches(function: Marked, patterns: str) -> bool:
    module = module_of(function).rpartition(".")[2]
    name = f"{module}:{'.'.join(path_of(function))}"
    return any(fnmatchcase(name, pattern) for pattern in patterns.split())


def _empty_branches(function: Marked) -> Iterator[tuple[Block, ast.AST]]:
    for block, piece in function.pieces.items():
        match piece.nodes:
            case [Mark() | ast.Return(None | ast.Constant(None | False)) as node]:
                yield block, node


def _guard_clauses(function: Marked, is_pure: bool) -> Iterator[ast.AST]:
    """The branches that do nothing, as when an operand of `and` is false.

    In a function without effects, `return True` is that of an `or`.
    """
    for node in within(function.tree):
        match node:
            case ast.If(_, [Mark(), ast.Continue() | ast.Return(None) as leaving]):
                yield leaving
            case ast.If(_, [Mark(), ast.Return(ast.Constant(value)) as leaving]):
                if value is None or value is False or (value is True and is_pure):
                    yield leaving
            case ast.If(_, [Mark(), *before, ast.If(orelse=[]) as inner], []):
                if all(isinstance(each, ast.Assign | Mark) for each in before):
                    yield from filter(None, map(mark_of, (node, inner)))


def _ends_of_case_distinctions(function: Marked) -> Iterator[ast.AST]:
    """The omitted `else` after an `elif` that tests the same value as the branch before it."""
    for node in within(function.tree):
        match node:
            case ast.If(first, _, [Mark(), ast.If(second) as last]):
                if (mark := mark_of(last)) and _tested_in(first) == _tested_in(second):
                    yield mark


def _tested_in(test: ast.expr) -> str:
    match test:
        case ast.Compare(value) | ast.Call(ast.Name("isinstance"), [value, _]):
            return ast.dump(value)
    return ast.dump(test)


class _Owners:
    """Says for each node of the syntax tree which exclusion covers it, if any.

    A block is exempt only if all of its nodes are. Otherwise an assignment next to an unreached
    `raise` would share the exemption, and be proved without ever running.
    """

    def __init__(self, names: Names, exclusions: Mapping[str, Excluded]) -> None:
        self._names = names
        self._exclusions = exclusions
        self._errors = Errors(names)
        self._owners: dict[ast.AST, str] = {}
        for words, excluded in exclusions.items():
            self._add(words, self._parts_of(excluded))

    def of(self, nodes: Collection[ast.AST]) -> str:
        """An exclusion of these nodes. Empty unless there is a node, and each node has one."""
        return min([self._owners.get(node, "") for node in nodes], default="")

    def _add(self, words: str, parts: Iterable[ast.AST]) -> None:
        for node in within(*parts):
            self._owners.setdefault(node, words)

    def _parts_of(self, excluded: Excluded) -> Iterator[ast.AST]:
        switch = Switch(excluded.off, excluded.holders.split(), self._names)
        errors = self._errors
        for function in self._names.functions:
            if excluded.off:
                yield from switch.found_in(function.tree)
            if excluded.errors:
                yield from errors.found_in(function.tree)
                yield from _ends_of_case_distinctions(function)
                yield from _guard_clauses(function, errors.changes_nothing(function.tree))
            if _matches(function, excluded.checks):
                yield from [node for _, node in _empty_branches(function)]
                operands = [
                    p.nodes[0] for p in function.pieces.values() if p.kind is Kind.EXPRESSION
                ]
                yield from filter(errors.has_no_effect, operands)
        for node in self._names.at_import if excluded.imports else ():
            yield from [node.func] if isinstance(node, ast.Call) else ()
            yield from getattr(node, "decorator_list", ())

    def add_functions(self, unentered: list[Marked]) -> None:
        """Exclude the functions that no path has entered, where an exclusion covers them.

        One function may be the only user of another, so this repeats until none is new.
        """
        waiting = unentered
        while found := {f.tree: words for f in waiting if (words := self._of_function(f))}:
            for tree, words in found.items():
                self._add(words, [tree])
            waiting = [each for each in waiting if each.tree not in found]

    def _uses_of(self, name: str, function: Marked) -> Iterator[ast.AST]:
        """An alias in a module, such as `Old = New`, runs nothing. Its own uses count instead."""
        names = self._names
        for node in names.uses_of(name, function):
            match names.parents.get(node):
                case ast.Assign([ast.Name(alias)]) if type(names.scope_of(node)) is ast.Module:
                    yield from names.uses_of(alias, function)
                case _:
                    yield node

    def _of_function(self, function: Marked) -> str:
        """The exclusion that names a function, or that covers all its uses. Empty if none does.

        A method also needs an object, so it cannot run unless its class is used.
        """
        *owner, name = path_of(function)
        named = [w for w, each in self._exclusions.items() if _matches(function, each.functions)]
        for each in [*owner[:1], name] if named or name == "__init__" else [name]:
            uses = [*self._uses_of(each, function)]
            if named and (not uses or self.of(uses)):
                return named[0]
            if self.of(uses):
                return self.of(uses)
        for words, excluded in self._exclusions.items():
            is_a_query = is_a_property(function.tree) or function.name in excluded.queries
            if excluded.properties and is_a_query and self._errors.changes_nothing(function.tree):
                return words
        return ""
