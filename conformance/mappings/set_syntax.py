"""Reads the expressions of a mapping function that are about sets and dicts of nodes.

Python has many spellings for the same question. Each is rewritten until only these remain, so the
tests and the proof need to know few: a field, a display, `|`, `&`, `-`, a comprehension, `len`,
`in` and `get`. For example, `a <= b` becomes `len(a - b) == 0`.
"""

import ast
import enum
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import NamedTuple, NoReturn, Protocol


class Holder(enum.StrEnum):
    """The class of a value that holds nodes. As in Python, only sets have operators."""

    SET = "set"
    DICT = "dict"
    TUPLE = "tuple"


class Loop(NamedTuple):
    """The head of a `for`, in a statement or a comprehension. An unused name is empty."""

    node: str
    value: str
    over: ast.expr
    node_text: str
    """How the function names the node of an iteration, such as `n` or `p.id`."""


@dataclass(frozen=True)
class SetSyntax:
    """What the reader has found out about the syntax nodes of one function."""

    sets: set[ast.expr] = field(default_factory=set)
    """The expressions whose values hold nodes."""
    meanings: dict[ast.expr, ast.expr] = field(default_factory=dict)
    """The simpler form of each expression that has one."""
    loops: dict[ast.For | ast.comprehension, Loop] = field(default_factory=dict)


class FunctionReader(Protocol):
    """The reader of all other expressions. `names` are the local names that are in scope."""

    def fail(self, at: ast.stmt | ast.expr, problem: str) -> NoReturn:
        """Raise SpecError."""

    def value(self, node: ast.expr, names: set[str]) -> None:
        """Check an expression that holds no nodes."""

    def test(self, node: ast.expr, names: set[str]) -> None:
        """Check an expression of which only the truth matters."""

    def holder_at(self, path: ast.expr) -> Holder | None:
        """What a field or a variable of the spec is. This checks nothing."""

    def held(self, path: ast.expr, names: set[str]) -> None:
        """Check such a path."""

    def new_name(self, at: ast.stmt | ast.expr, name: str, names: set[str]) -> str:
        """Check that a name is free."""


_COMPARISONS: Mapping[type, str] = {
    ast.LtE: "len(A - B) == 0",
    ast.GtE: "B <= A",
    ast.Eq: "A <= B and B <= A",
    ast.NotEq: "not A == B",
    ast.Lt: "A <= B and not B <= A",
    ast.Gt: "B < A",
}
_TESTS = {
    "issubset": "A <= set(B)",
    "issuperset": "A >= set(B)",
    "isdisjoint": "len(A & set(B)) == 0",
}
_OPERATIONS = {"union": "A | set(B)", "intersection": "A & set(B)", "difference": "A - set(B)"}
_ITS_NODE = ast.Name("...")
"""The element of a comprehension that the reader has made."""


class _Filling(ast.NodeTransformer):
    def __init__(self, parts: Mapping[str, ast.expr]) -> None:
        self._parts = parts

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return self._parts.get(node.id, node)


def _filled(at: ast.expr, template: str, **parts: ast.expr) -> ast.expr:
    """An expression at the place of another. It contains the parts themselves, and no copies."""
    tree = ast.parse(template, mode="eval").body
    for each in ast.walk(tree):
        ast.copy_location(each, at)
    found: ast.expr = _Filling(parts).visit(tree)
    return found


def is_over_followers(head: ast.For | ast.comprehension) -> bool:
    """Whether a loop is over `node.followers`, which has the values of `node.progress`."""
    return ast.unparse(head.iter) == "node.followers"


class SetReader:
    """Checks the sets of one function. `quorum_tests` is as in `Vocabulary`."""

    def __init__(self, reader: FunctionReader, quorum_tests: Mapping[str, str]) -> None:
        self._reader, self._quorum_tests = reader, quorum_tests
        self.syntax = SetSyntax()
        self.locals: dict[str, Holder | None] = {}
        self.node_texts: list[str] = []
        """How the enclosing loops name their nodes."""

    def holder(self, node: ast.expr) -> Holder | None:
        """The class of an expression; None if it holds no nodes."""
        match node:
            case ast.Name(name):
                return self.locals.get(name)
            case ast.Set() | ast.SetComp() | ast.BinOp(_, ast.BitOr() | ast.BitAnd()):
                return Holder.SET
            case ast.Call(ast.Name("set" | "frozenset"), [] | [_]):
                return Holder.SET
            case ast.Call(ast.Attribute(_, "keys"), []):
                return Holder.SET
            case ast.Call(ast.Attribute(_, method), [_]) if method in _OPERATIONS:
                return Holder.SET
            case ast.BinOp(left, ast.Sub()):
                return self.holder(left) and Holder.SET
            case ast.Tuple() | ast.List():
                return Holder.TUPLE
            case ast.Attribute() | ast.Subscript():
                return self._reader.holder_at(node)
        return None

    def _demand(self, node: ast.expr, names: set[str], *allowed: Holder) -> None:
        found, shown = self.holder(node), ast.unparse(node)
        if found is None:
            self._reader.value(node, names)  # it explains a misspelled field
            self._reader.fail(node, f"`{shown}` is no {' or '.join(allowed)} of nodes; name one")
        if found not in allowed:
            advice = f"write `set({shown})`" if Holder.SET in allowed else "name a dict"
            self._reader.fail(node, f"`{shown}` is a {found}; {advice}")

    # --- Values that hold nodes

    def check(self, node: ast.expr, names: set[str], *allowed: Holder) -> None:
        """Check an expression that must have one of some classes, by default any."""
        self._demand(node, names, *allowed or Holder)
        self.syntax.sets.add(node)
        match node:
            case ast.Set(items) | ast.Tuple(items) | ast.List(items):
                for item in items:
                    self._reader.value(item, names)
            case ast.BinOp(left, _, right):
                self.check(left, names, Holder.SET)
                self.check(right, names, Holder.SET)
            case ast.SetComp():
                self._comprehension(node, names)
            case ast.Call():
                self.syntax.meanings[node] = meaning = self._made_set(node, names)
                self.check(meaning, names)
            case ast.Name(name) if name not in names:
                self._reader.held(node, names)  # it explains that the name has ended
            case ast.Attribute() | ast.Subscript():
                self._reader.held(node, names)

    def _made_set(self, call: ast.Call, names: set[str]) -> ast.expr:
        match call:
            case ast.Call(ast.Attribute(whole, "keys")):
                self._demand(whole, names, Holder.DICT)
                return whole
            case ast.Call(ast.Attribute(whole, method), [other]):
                return _filled(call, _OPERATIONS[method], A=whole, B=other)
            case ast.Call(_, [ast.GeneratorExp(element, loops)]):
                return ast.copy_location(ast.SetComp(element, loops), call)
        return call.args[0] if call.args else _filled(call, "()")

    def _comprehension(self, node: ast.SetComp, names: set[str]) -> None:
        first, *others = node.generators
        if others:
            self._reader.fail(node, "a comprehension may have only one `for`; remove the others")
        with self.loop(first, node, names) as inner:
            for condition in first.ifs:
                self._reader.test(condition, inner)
        wanted = self.syntax.loops[first].node_text
        if node.elt is not _ITS_NODE and ast.unparse(node.elt) != wanted:
            advice = f"write `{wanted}` here" if wanted else "loop over the keys or the items"
            self._reader.fail(node.elt, f"a comprehension only selects nodes; {advice}")

    @contextmanager
    def loop(
        self, head: ast.For | ast.comprehension, at: ast.stmt | ast.expr, names: set[str]
    ) -> Iterator[set[str]]:
        """Check the head of a loop. Yields the names within it."""
        loop = self.syntax.loops[head] = self._head(head, at)
        if isinstance(head, ast.comprehension) or not is_over_followers(head):
            self.check(loop.over, names, *[Holder.DICT] if loop.value else [])
        inner = {*names}
        for name in filter(None, [loop.node, loop.value]):
            inner.add(self._reader.new_name(at, name, inner))
            self.locals[name] = None
        self.node_texts.append(loop.node_text)
        yield inner
        self.node_texts.pop()

    def _head(self, head: ast.For | ast.comprehension, at: ast.stmt | ast.expr) -> Loop:
        match head.target, head.iter:
            case ast.Name(name), _ if is_over_followers(head):
                return Loop("", name, _filled(head.iter, "node.progress"), f"{name}.id")
            case ast.Name(name), ast.Call(ast.Attribute(whole, "values"), []):
                return Loop("", name, whole, "")
            case ast.Tuple([ast.Name(key), ast.Name(name)]), ast.Call(
                ast.Attribute(whole, "items"), []
            ):
                return Loop(key, name, whole, key)
            case ast.Name(name), whole:
                return Loop(name, "", whole, name)
        self._reader.fail(at, "write `for n in SET`, or `for n, value in DICT.items()`")

    # --- Questions about them

    def answers(self, node: ast.expr, names: set[str]) -> bool:
        """Check an expression that asks about a set or a dict. Returns False for any other."""
        if self.holder(node):
            advice = "test it with `in`, `len`, `<=` or `not`"
            self._reader.fail(node, f"`{ast.unparse(node)}` is a {self.holder(node)}; {advice}")
        match node:
            case ast.Call(ast.Name("len"), [whole]):
                self.check(whole, names, Holder.SET, Holder.DICT)
            case ast.Call(ast.Attribute(whole, "get"), [key, default]):
                self.check(whole, names, Holder.DICT)
                self._reader.value(key, names)
                self._reader.value(default, names)
            case _ if meaning := self._simpler(node, names):
                self.syntax.meanings[node] = meaning
                self._reader.value(meaning, names)
            case ast.Compare(item, [ast.In()], [whole]):
                self._reader.value(item, names)
                self.check(whole, names)
            case _:
                return False
        return True

    def is_in_a_dict(self, node: ast.expr) -> bool:
        """Whether an expression is the value of a node in a dict, or a field of that."""
        match node:
            case ast.Attribute(whole):
                return self.is_in_a_dict(whole)
            case ast.Subscript(whole) | ast.Call(ast.Attribute(whole, "get")):
                return self.holder(whole) is Holder.DICT
        return False

    def _simpler(self, node: ast.expr, names: set[str]) -> ast.expr | None:
        match node:
            case ast.Compare(a, [how], [b]):
                return self._comparison(node, a, how, b)
            case ast.Subscript(whole, key) if self.holder(whole):
                return _filled(node, "A.get(B, None)", A=whole, B=key)
            case ast.Call(ast.Attribute(whole, "get"), [key]):
                return _filled(node, "A.get(B, None)", A=whole, B=key)
            case ast.Call(ast.Attribute(whole, method), [other]) if method in _TESTS:
                return _filled(node, _TESTS[method], A=whole, B=other)
            case ast.Call(ast.Name("bool"), [whole]):
                return _filled(node, "not not A", A=whole)
            case ast.Call(ast.Name("any" | "all" as name), [items]):
                return self._quantifier(node, name, items)
            case ast.Call(function, [*_, _]) if ast.unparse(function).endswith("_quorum"):
                return self._quorum_test(node)
        return None

    def _comparison(
        self, at: ast.expr, a: ast.expr, how: ast.cmpop, b: ast.expr
    ) -> ast.expr | None:
        match how, b:
            case ast.NotIn(), _:
                return _filled(at, "not A in B", A=a, B=b)
            case ast.In(), ast.Call(ast.Attribute(_, "values"), []):
                name = self._unused_name()
                return _filled(at, f"any({name} == A for {name} in B)", A=a, B=b)
            case ast.Eq() | ast.NotEq(), ast.Dict([]):
                if self.holder(a) is Holder.DICT:
                    return _filled(at, "not A" if type(how) is ast.Eq else "bool(A)", A=a)
            case _ if type(how) in _COMPARISONS and (self.holder(a) or self.holder(b)):
                return _filled(at, _COMPARISONS[type(how)], A=a, B=b)
        return None

    def _quantifier(self, at: ast.expr, name: str, items: ast.expr) -> ast.expr:
        """`any` asks for a node that passes, and `all` for none that fails."""
        if not isinstance(items, ast.GeneratorExp | ast.ListComp):
            each = self._unused_name()
            return _filled(at, f"{name}({each} for {each} in A)", A=items)
        first, *others = items.generators
        test = items.elt if name == "any" else _filled(at, "not A", A=items.elt)
        loop = ast.comprehension(first.target, first.iter, [*first.ifs, test], 0)
        found = ast.copy_location(ast.SetComp(_ITS_NODE, [loop, *others]), at)
        return _filled(at, "len(A) > 0" if name == "any" else "len(A) == 0", A=found)

    def _unused_name(self) -> str:
        return f"_item_{len(self.locals)}"

    def _quorum_test(self, call: ast.Call) -> ast.expr:
        *others, nodes = call.args
        written = ast.unparse(ast.Call(call.func, [*others, ast.Name("S")], []))
        if written not in self._quorum_tests:
            known = " or ".join(f"`{each}`" for each in self._quorum_tests)
            self._reader.fail(call, f"a mapping cannot use `{written}`; write {known}")
        return _filled(call, self._quorum_tests[written], S=_filled(call, "set(S)", S=nodes))


def majority_of(group: str) -> str:
    """For `Vocabulary.quorum_tests`: that `S` has most of the nodes in a field."""
    return f"len(S & set({group})) > len(set({group}) - S)"
