"""What a protocol class defines, and what the parser has found out about it so far."""

import ast
import inspect
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from types import FunctionType

from ionian.language import ir
from ionian.language.declarations.omissions import dropped_actions, rules_left_behind
from ionian.language.declarations.quorum_kinds import DeclaredQuorums
from ionian.language.errors import SpecError, SpecWarning, is_shipped, nearest_or
from ionian.language.introspection.functions import Definition, read_function
from ionian.language.introspection.marks import HELPERS
from ionian.language.introspection.members import Members
from ionian.language.introspection.snapshots import Snapshot, is_fixed
from ionian.language.source import Source
from ionian.language.types import SortType, Type
from ionian.language.values import rule_id

_CONDITIONS = ("invariant", "lemma", "action_property", "witness")
SHARE_A_HELPER = "move the shared part to a method without a decorator"


class Definitions:
    """The variables, methods and rules that a class and its bases define.

    A method is parsed when it is first called, by one of the two given functions.
    """

    def __init__(
        self,
        members: Members,
        parse_action: Callable[[Definitions, Definition], ir.Action],
        parse_helper: Callable[
            [Definitions, Definition, bool, Type | None], ir.Helper | ir.Procedure
        ],
    ) -> None:
        self.members, self._parse_action, self._parse_helper = members, parse_action, parse_helper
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
        """The attributes of the class that the spec reads: numbers, and other fixed values."""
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
        """The source of each helper, by its name in the IR."""
        self.errors: list[SpecError] = []
        """What the language refuses.

        The parser continues after a refusal if that cannot lead to further errors.
        """
        self.warnings: dict[ir.Place, SpecWarning] = {}
        self._parsed: dict[Definition, ir.Helper | ir.Procedure] = {}
        self.replaced: dict[Definition, str] = {}
        """The names in the IR of the helpers that only `super()` reaches."""
        self._open: list[Definition] = []
        self._generated: dict[ir.Helper, ir.Helper] = {}
        self._actions: dict[Definition, ir.Action] = {}
        self.enabling: set[str] = set()
        """The names of the helpers that implement `enabled`."""
        self.theorems: list[ir.Property] = []
        """The methods marked `@liveness`."""

    @contextmanager
    def collecting_errors(self) -> Iterator[None]:
        """Record an error, and continue after the `with` block."""
        try:
            yield
        except SpecError as error:
            self.errors.append(error)

    def rule(self, source: Source, node: ast.expr) -> str:
        """Record a rule's name; returns its form on the command line."""
        text = node.value if isinstance(node, ast.Constant) else None
        if not isinstance(text, str) or not text.strip():
            instead = 'write it out: "vote once per term"'
            source.error(node, "the name of a rule must be a string literal", instead)
        rule = rule_id(text)
        # A subclass may have its own rule of that name, and saved searches depend on the order.
        is_left = any(part.contains(source.place(node)) for part in self._left_behind.get(rule, ()))
        (self.rules_of_parts if is_left else self.rules).setdefault(rule, text)
        return rule

    def element(self, type_: SortType, number: int, place: ir.Place) -> ir.Expr:
        """An element by its number. Every scope must have it."""
        element = ir.Const(type=type_, value=number, place=place)
        self.named_elements += [element] if number else []
        return element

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
        taken.update(self.replaced.values())
        while name in taken:
            name += "_"
        return name

    def action(self, method: Definition) -> ir.Action:
        """An action. It is parsed only once, although `enabled` may ask for it earlier."""
        if method not in self._actions:
            self._open.append(method)
            try:
                self._actions[method] = self._parse_action(self, method)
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

    def property_advice(self, name: str, caller: Definition | None) -> str:
        """How a method can use a property of a base class. Empty for any other name."""
        method = self.methods.get(name)
        owners = self.members.owners
        if method is None or caller is None or caller.owner not in owners:
            return ""
        bases = owners[: owners.index(caller.owner)]
        if method.kind not in _CONDITIONS or method.owner not in bases:
            return ""
        after = "after" if method.tree.args.args[1:] else ""
        return f"to evaluate this property for `self`, write super().{name}({after})"

    def method(
        self, source: Source, node: ast.AST, name: str, caller: Definition | None = None
    ) -> ir.Helper | ir.Procedure:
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
        if method.kind not in HELPERS:
            kind = "sets the initial state" if name == "init" else f"is marked @{method.kind}"
            instead = SHARE_A_HELPER
            if is_shipped(method.source.file):
                instead = f"write super().{name}(...) to call the inherited method"
            instead = self.property_advice(name, caller) or instead
            source.error(node, f"`{name}` {kind}, so nothing can call it", instead)
        return self._helper(method, method=True)

    def inherited(self, method: Definition) -> ir.Helper | ir.Procedure:
        """The helper or procedure that `super()` calls."""
        name = method.tree.name
        if method is not self.methods[name] and method not in self.replaced:
            owner = method.owner or object
            self.replaced[method] = self._free_name(f"{name}_of_{owner.__name__}")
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
        return {name: each for name, each in parsed.items() if isinstance(each, ir.Helper)}

    def inline_steps(self) -> tuple[ir.Procedure, ...]:
        """The parsed `@inline` methods that return nothing."""
        parsed = (self._parsed.get(m) for m in self.methods.values() if m.kind == "inline")
        return tuple(each for each in parsed if isinstance(each, ir.Procedure))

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
        unmarked = ((name, method) for name, method in self.methods.items() if not method.kind)
        return {name for name, method in unmarked if self._parsed.keys().isdisjoint(method.chain())}

    def _helper(
        self, key: Definition, method: bool, receiver: Type | None = None
    ) -> ir.Helper | ir.Procedure:
        with self.within(key):
            if key not in self._parsed:
                self._parsed[key] = self._parse_helper(self, key, method, receiver)
        return self._parsed[key]

    @contextmanager
    def within(self, helper: Definition) -> Iterator[None]:
        """Read the body of a helper. Raises SpecError if that body is being read already."""
        if helper in self._open:
            instead = "use all(...), any(...), sum(...), min(...) or max(...) instead of recursion"
            helper.source.error(helper.tree, f"`{helper.tree.name}` calls itself", instead)
        self._open.append(helper)
        try:
            yield
        finally:
            self._open.pop()
