"""What a change has added and removed: statements, and the branches within them.

A branch is one outcome of a condition. Each new operand of `and` and `or` is a condition, too. So
`return lag > 10_000 or ...` hides no more than the same bug on two lines. Where a threshold is
involved, so is each comparison, and each bound must take effect.
"""

import ast
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from functools import cached_property

from ionian.conformance.refactor_check.source_diff.conditions import (
    Cases,
    comparisons_of,
    is_last_member,
    mirrored,
    operands_of,
    positive,
    tests_of,
)
from ionian.conformance.refactor_check.source_diff.exemptions import (
    INVALID_INPUT,
    Exemptions,
    otherwise,
)
from ionian.conformance.refactor_check.source_diff.implicit_branches import Bound, bounds_of
from ionian.conformance.refactor_check.source_diff.renames import (
    Renames,
    renamed_variables,
    renames_between,
)
from ionian.conformance.refactor_check.source_diff.statements import (
    Function,
    Statement,
    Version,
    names_in,
)
from ionian.conformance.refactor_check.source_diff.thresholds import Thresholds


@dataclass(frozen=True)
class Target:
    """Something that a run should reach: a statement, the body of a lambda, a branch or a bound."""

    function: Function
    statement: Statement
    node: ast.stmt | ast.expr
    text: str
    exemption: str
    """Why it need not be reached; empty if it must."""
    outcome: bool | None = None
    """For a branch: the value of its condition."""
    next_line: int | None = None
    """For a branch: a line that runs only after it, if there is one."""
    bound: Bound | None = None
    has_new_threshold: bool = False
    """For a branch: whether it depends on a number that the old code lacks there."""
    may_weaken_guard: bool = False
    """For a branch: whether it may accept input that the old code has rejected."""


@dataclass(eq=False)
class _Edit:
    """The statements that only one version of a function has."""

    function: Function
    statements: list[Statement]
    renamed: Callable[[str], str] = str
    """Gives a string of this function the names of the new version."""
    other: _Edit | None = None
    """The other version of the function."""

    @cached_property
    def cases(self) -> Cases:
        return Cases(self.function, self.renamed)

    def forms_of(self, condition: ast.expr) -> set[str]:
        forms = condition, self.cases.expanded(condition)
        return {self.renamed(positive(form)) for form in (*forms, *map(mirrored, forms))}


def match_functions(old: Version, new: Version, renames: Renames) -> dict[Function, Function]:
    """The successor of each function: by file and name, or else in another file or class."""
    found: dict[Function, Function] = {}
    keys: list[Callable[[str, str], object]] = [
        lambda file, name: (file, name),
        lambda _, name: name,
        lambda _, name: name.rpartition(".")[2],
    ]
    for key in keys:
        taken = set(found.values())
        free: dict[object, list[Function]] = {}
        for function in new.functions:
            if function not in taken:
                free.setdefault(key(function.file, function.name), []).append(function)
        for function in old.functions:
            alike = free.get(key(function.file, renames(function.name)))
            if alike and function not in found:
                found[function] = alike.pop(0)
    return found


class Changes:
    """The differences between two versions.

    Attributes:
        renames: The names that were replaced everywhere.
        successors: The new version of each old function, or of its caller if it was inlined.
        added: The targets in the new version.
        removed: The targets in the old version, in functions with a successor.
    """

    def __init__(self, old: Version, new: Version, refusals: Collection[str]) -> None:
        self.old, self.new = old, new
        self.renames = renames_between(old, new)
        self.successors = match_functions(old, new, self.renames)
        before, after = _Side(old, refusals, self.renames), _Side(new, refusals, str)
        for function, successor in self.successors.items():
            self._drop_unchanged(before, function, after, successor)
        for side in (before, after):
            side.thresholds.follow(s for edit in side.edits.values() for s in edit.statements)
        self.successors |= self._match_inlined()
        self.added = [*_Targets(after, before, are_added=True)]
        removed = _Targets(before, after, are_added=False)
        self.removed = [target for target in removed if target.function in self.successors]

    def _match_inlined(self) -> dict[Function, Function]:
        gone = [function for function in self.old.functions if function not in self.successors]
        found: dict[Function, Function] = {}
        for caller, successor in self.successors.items() if gone else ():
            names = set() if caller.runs_at_import else names_in([caller.node])
            found |= {f: successor for f in gone if f.short_name in names}
        return found

    def _drop_unchanged(
        self, before: _Side, function: Function, after: _Side, successor: Function
    ) -> None:
        old, new = before.edits[function], after.edits[successor]
        old.other, new.other = new, old
        variables = renamed_variables(function, successor, self.renames)
        old.renamed = lambda text: variables(self.renames(text))
        matcher = SequenceMatcher(None, before.lines(old), after.lines(new), autojunk=False)
        edits = [edit for edit in matcher.get_opcodes() if edit[0] != "equal"]
        old.statements = [s for _, low, high, _, _ in edits for s in old.statements[low:high]]
        new.statements = [s for _, _, _, low, high in edits for s in new.statements[low:high]]


class _Side:
    """One version, with the edits of its functions."""

    def __init__(
        self, version: Version, refusals: Collection[str], renamed: Callable[[str], str]
    ) -> None:
        self.version = version
        self.edits = {f: _Edit(f, f.statements, renamed) for f in version.functions}
        self.exemptions = Exemptions(version, refusals)
        self.thresholds = Thresholds(version)

    def lines(self, edit: _Edit) -> list[str]:
        """What is compared. A statement also changes with the value of a constant in it."""
        return [
            edit.renamed(f"{s.context} {s.text} {sorted(self.numbers([s]))}")
            for s in edit.statements
        ]

    def numbers(self, statements: list[Statement]) -> set[float]:
        roots = [root for s in statements for root in (s.head, *s.guards)]
        return {number for root in roots for number in self.thresholds.of(root)}


class _Targets:
    """The targets of one version: all in its edits that the other version lacks."""

    def __init__(self, own: _Side, other: _Side, *, are_added: bool) -> None:
        self._own, self._other, self._are_added = own, other, are_added
        # What was only moved or negated decides nothing new.
        self._moved: set[str] = set()
        self._moved_numbers: set[float] = set()
        for edit in other.edits.values():
            if not edit.function.runs_at_import:
                self._moved_numbers |= other.numbers(edit.statements)
            for s in edit.statements:
                bounded = [p for p in s.parts if isinstance(p, ast.expr) and any(bounds_of(p))]
                for part in (*tests_of(s), *operands_of(s), *comparisons_of(s), *bounded):
                    self._moved |= edit.forms_of(part)

    def __iter__(self) -> Iterator[Target]:
        for edit in self._own.edits.values():
            for statement in edit.statements:
                if not self._is_in_kept_case(edit, statement):
                    yield from self._in(edit, statement)

    def _in(self, edit: _Edit, statement: Statement) -> Iterator[Target]:
        exemption = self._own.exemptions.of(statement)
        whole = Target(edit.function, statement, statement.node, statement.text, exemption)
        yield whole
        for inner in statement.parts:
            if isinstance(inner, ast.Lambda):
                yield replace(whole, node=inner.body, text=ast.unparse(inner))
        if edit.function.runs_at_import:
            return  # its conditions always have the same value
        if isinstance(statement.node, ast.Assert):
            # That it holds in small runs says nothing. But a proof of its line shows that it does.
            test, line = statement.node.test, statement.node.lineno
            if self._are_added and self._has_new_threshold(edit, test):
                yield replace(whole, node=test, outcome=False, next_line=line)
            return
        yield from self._branches(edit, whole)
        for part in statement.parts:
            for bound in bounds_of(part):
                is_new = not isinstance(part, ast.expr) or self._is_new(edit, part)
                if is_new and self._own.thresholds.of(bound.node):
                    yield replace(self._part_of(edit, whole, bound.node), outcome=True, bound=bound)

    def _branches(self, edit: _Edit, whole: Target) -> Iterator[Target]:
        statement = whole.statement
        comparisons = filter(self._own.thresholds.of, comparisons_of(statement))
        parts = [c for c in (*operands_of(statement), *comparisons) if self._is_new(edit, c)]
        for condition in (*parts, *tests_of(statement)):
            branch = self._part_of(edit, whole, condition)
            is_test = isinstance(statement.node, ast.If) and condition is statement.node.test
            is_certain = is_last_member(condition, statement, self._own.version)
            accepting = self._newly_accepting_value(edit, statement, condition)
            for outcome in [True] if is_certain else [True, False]:
                if not (is_test and self._is_kept(edit, statement, outcome)):
                    line = _line_after(statement, condition, outcome)
                    weakens = outcome is accepting
                    yield replace(branch, outcome=outcome, next_line=line, may_weaken_guard=weakens)

    def _newly_accepting_value(
        self, edit: _Edit, statement: Statement, condition: ast.expr
    ) -> bool | None:
        if not (self._are_added and self._is_new(edit, condition)):
            return None
        # The old guard was in this function, or has moved here. Without one, all was accepted.
        old = [s for each in self._other.edits.values() for s in each.statements]
        old += edit.other.function.statements if edit.other else []
        if INVALID_INPUT not in map(self._other.exemptions.of_conditions, old):
            return None
        return self._own.exemptions.accepting_value(statement, condition)

    def _part_of(self, edit: _Edit, whole: Target, node: ast.expr) -> Target:
        exemptions = self._own.exemptions
        exemption = exemptions.of_conditions(whole.statement)
        is_new = self._are_added and self._has_new_threshold(edit, node)
        # Correct nodes are unaware of a new threshold, so a message beyond it may be valid.
        if is_new and exemption == INVALID_INPUT and exemptions.may_reject_peers(edit.function):
            exemption = ""
        text = ast.unparse(node)
        return replace(whole, node=node, text=text, exemption=exemption, has_new_threshold=is_new)

    def _is_new(self, edit: _Edit, part: ast.expr) -> bool:
        return self._has_new_threshold(edit, part) or not edit.forms_of(part) & self._moved

    def _has_new_threshold(self, edit: _Edit, part: ast.expr) -> bool:
        numbers = self._own.thresholds.of(part) - self._moved_numbers
        if numbers and edit.other is not None:
            numbers -= self._other.numbers(edit.other.function.statements)
        return bool(numbers)

    def _is_kept(self, edit: _Edit, statement: Statement, outcome: bool) -> bool:
        """Whether the other version does the same whenever an `if` takes one of its branches."""
        if edit.other is None or not isinstance(statement.node, ast.If):
            return False
        if self._has_new_threshold(edit, edit.cases.expanded(statement.node.test)):
            return False
        return edit.cases.of(statement, outcome) <= edit.other.cases.all

    def _is_in_kept_case(self, edit: _Edit, statement: Statement) -> bool:
        """Whether a statement exits such a branch, like the `return` of a guard."""
        parent, node = statement.parent, statement.node
        if parent is None or not isinstance(parent.node, ast.If):
            return False
        leaves = isinstance(node, ast.Return | ast.Continue | ast.Break | ast.Raise)
        is_plain = leaves and not self._own.numbers([statement])
        return is_plain and self._is_kept(edit, parent, node in parent.node.body)


def _line_after(statement: Statement, condition: ast.expr, outcome: bool) -> int | None:
    """A line that runs only if a condition has this value."""
    node = statement.node
    if not isinstance(node, ast.If | ast.While):
        return None
    test = node.test
    # If `a and b` is true, so is each operand. If it is false, nothing is known of either.
    agrees = isinstance(test, ast.BoolOp) and isinstance(test.op, ast.And) == outcome
    if condition is not test and not (agrees and condition in ast.iter_child_nodes(test)):
        return None
    block = node.body if outcome else otherwise(statement)
    return block[0].lineno if block and block[0].lineno > node.lineno else None
