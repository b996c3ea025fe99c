"""A copy of a spec in which some branches are watched.

Under CPython, a probe notes the outcome of its condition. The compiled searches have no probes, but
they do report a failed `assert`. So for them, the IR asserts that no watched branch is taken. They
confirm a failure in CPython, whose probe then notes the branch, and fails too.
"""

import ast
import copy
from collections.abc import Collection
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.declarations.switches import with_switches
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.parse_record import reading_of
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.origins import copy_tree
from ionian.language.scope_bounds.conditions import assertion
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL
from ionian.language.values import Undefined
from ionian.model_check.checking.branches.conditions import Branch, Operand
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.running.history import class_without_history
from ionian.spec.language import Protocol

_PROBE = "__probe__"


class Probes:
    """The branches that have not run yet, in any copy."""

    def __init__(self, branches: Collection[Branch]) -> None:
        self._branches = list(branches)
        self.unseen = set(branches)

    def watching(self, protocol: Protocol) -> Protocol:
        """The protocol with the same steps."""
        return self._copy(protocol, protocol.ir, failing=())

    def asserting(self, protocol: Protocol) -> tuple[Protocol, set[Branch]]:
        """The protocol without properties, in which a step is undefined at an unseen branch.

        Also returns the branches for which that is so. The parser may have rewritten the others.
        """
        whole, asserter = type(protocol).ir, _Asserter(self.unseen)
        actions = tuple(replace(each, body=asserter.visit(each.body)) for each in whole.actions)
        switched = with_switches(replace(whole, actions=actions), protocol.scope.sizes).actions
        names = {action.name for action in protocol.ir.actions}
        kept = tuple(action for action in switched if action.name in names)
        spec = replace(protocol.ir, actions=kept, properties=(), refinements=())
        return self._copy(protocol, spec, asserter.asserted), asserter.asserted

    def _copy(
        self, protocol: Protocol, spec: ir.ProtocolIR, failing: Collection[Branch]
    ) -> Protocol:
        def probe(number: int, value: object) -> object:
            branch = self._branches[number]
            if bool(value) == branch.outcome:
                self.unseen.discard(branch)
                if branch in failing:
                    raise Undefined("a watched branch is taken")
            return value

        def probed(method: Definition) -> Definition:
            numbers = [
                n for n, b in enumerate(self._branches) if b.place.file == method.source.file
            ]
            wrapper = _Wrapper([(n, self._branches[n].site) for n in numbers])
            source = copy.copy(method.source)
            source.names = {**source.names, _PROBE: probe}
            source.edits = {site: wrapper.wrapped(edit) for site, edit in source.edits.items()}
            above = method.above and probed(method.above)
            return replace(method, tree=wrapper.wrapped(method.tree), source=source, above=above)

        # A search compiles the methods again to leave history out. So it must find probed trees.
        cls, reading = type(protocol), reading_of(type(protocol))
        methods = {name: probed(method) for name, method in reading.methods.items()}
        notes = {"ir": spec, "__reading__": replace(reading, methods=methods)}
        carrier = type(cls.__name__, (cls,), {"__module__": cls.__module__, **notes})
        return instance_like(protocol, class_without_history(carrier, spec, ()))


class _Wrapper(ast.NodeTransformer):
    def __init__(self, sites: list[tuple[int, Site]]) -> None:
        self._sites = sites

    def wrapped(self, node: Any) -> Any:
        return self.visit(copy_tree(node)) if self._sites and isinstance(node, ast.AST) else node

    def visit(self, node: ast.AST) -> Any:
        found = self.generic_visit(node)
        if isinstance(found, ast.expr):
            here = Site.of(found)
            for number in (number for number, site in self._sites if site == here):
                found = ast.Call(ast.Name(_PROBE, ast.Load()), [ast.Constant(number), found], [])
                # Without a width, the call is at no site of a conversion.
                found.lineno, found.col_offset = found.end_lineno, found.end_col_offset = here.start
                ast.fix_missing_locations(found)
        return found


class _Asserter:
    def __init__(self, branches: Collection[Branch]) -> None:
        self._branches = branches
        self.asserted = set[Branch]()
        self._called: dict[int, Any] = {}

    def visit(self, node: Any) -> Any:
        node = with_parts(node, self.visit)
        match node:
            case ir.Call():
                return replace(node, helper=self._callee(node.helper))
            case ir.Perform():
                return replace(node, procedure=self._callee(node.procedure))
            case ir.Junction():
                return self._with_assertions(node, is_whole=False)
            case ir.If() | ir.Conditional() | ir.Require():
                return replace(node, condition=self._with_assertions(node.condition, is_whole=True))
        return node

    def _callee(self, called: ir.Helper | ir.Procedure) -> Any:
        if id(called) not in self._called:
            self._called[id(called)] = replace(called, body=self.visit(called.body))
        return self._called[id(called)]

    def _with_assertions(self, root: ir.Expr, *, is_whole: bool) -> ir.Expr:
        place = root.place
        for branch in self._branches:
            is_here = branch.root == place and is_whole != bool(branch.path)
            if is_here and (changed := _asserting(root, branch.path, branch)):
                root = changed
                self.asserted.add(branch)
        return root


def _asserting(test: ir.Expr, path: tuple[Operand, ...], branch: Branch) -> ir.Expr | None:
    """The same value, but undefined if the branch is taken. None if the shape is another one."""
    if not path:
        if not branch.outcome:
            return assertion(test, branch.place)
        is_false = assertion(ir.Not(type=BOOL, operand=test), branch.place)
        return ir.Not(type=BOOL, operand=is_false)
    step = path[0]
    if not isinstance(test, ir.Junction):
        return None
    operands = list(test.operands)
    if (test.operator, len(operands)) != (step.operator, step.count):
        return None
    if (changed := _asserting(operands[step.position], path[1:], branch)) is None:
        return None
    operands[step.position] = changed
    return replace(test, operands=tuple(operands))
