"""Finds the names that a change has replaced everywhere.

Such a name is gone, and another one is new. The pairs are a guess, but a wrong guess hides
nothing: a statement is unchanged only if its whole text is the same with the new names.
"""

import ast
import builtins
import re
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import product

from ionian.conformance.refactor_check.source_diff.statements import Function, Version, names_in

_ANY_NAME = re.compile(r"\w+")
_VARIABLE = re.compile(r"(?<![\w.])\w+")


@dataclass(frozen=True)
class Renames:
    """The new name for each old one."""

    names: Mapping[str, str]
    pattern: re.Pattern[str] = _ANY_NAME

    def __call__(self, text: str) -> str:
        """A string with the new names."""
        if not self.names:
            return text
        return self.pattern.sub(lambda found: self.names.get(found[0], found[0]), text)

    def undone(self) -> Renames:
        """The old name for each new one."""
        return Renames({new: old for old, new in self.names.items()}, self.pattern)


def renames_between(old: Version, new: Version) -> Renames:
    """The names that the whole implementation has changed."""
    before, after = old.trees.values(), new.trees.values()
    gone = names_in(before, only_bound=True) - names_in(after)
    fresh = names_in(after, only_bound=True) - names_in(before)
    return _paired(gone, fresh, _texts(old.functions), _texts(new.functions), _ANY_NAME)


def renamed_variables(old: Function, new: Function, renames: Renames) -> Renames:
    """The local variables that one function has changed, after the other renames."""
    if old.runs_at_import:
        return Renames({})
    before = {renames(name): is_local for name, is_local in _variables(old).items()}
    after = _variables(new)
    gone = {name for name in before.keys() - after.keys() if before[name]}
    fresh = {name for name in after.keys() - before.keys() if after[name]}
    return _paired(gone, fresh, [*map(renames, _texts([old]))], _texts([new]), _VARIABLE)


def _variables(function: Function) -> dict[str, bool]:
    """For each variable, whether the function gives it a value."""
    found: dict[str, bool] = {}
    for node in ast.walk(function.node):
        if isinstance(node, ast.arg):
            found[node.arg] = True
        elif isinstance(node, ast.Name):
            found[node.id] = found.get(node.id, False) or isinstance(node.ctx, ast.Store)
    return found


def _texts(functions: Sequence[Function]) -> list[str]:
    return [f"{s.context} {s.text}" for function in functions for s in function.statements]


def _paired(
    gone: set[str], fresh: set[str], before: list[str], after: list[str], pattern: re.Pattern[str]
) -> Renames:
    """Pair the names that appear at the same positions of the same statements."""
    old_uses, new_uses = _uses(gone, before, pattern), _uses(fresh, after, pattern)
    pairs = product(sorted(old_uses), sorted(new_uses))
    shared = Counter({(old, new): (old_uses[old] & new_uses[new]).total() for old, new in pairs})
    names: dict[str, str] = {}
    for (old, new), count in shared.most_common():
        if count and old not in names and new not in names.values():
            names[old] = new
    return Renames(names, pattern)


def _uses(
    names: Collection[str], texts: list[str], pattern: re.Pattern[str]
) -> dict[str, Counter[str]]:
    # Python calls `__len__` by its name, and `min` means something without a definition.
    free = {name for name in names if not name.endswith("__") and not hasattr(builtins, name)}
    uses: dict[str, Counter[str]] = {name: Counter() for name in free}
    for text in texts if free else ():
        for name in free.intersection(pattern.findall(text)):
            blanks = dict.fromkeys(free, "?") | {name: "!"}
            uses[name][Renames(blanks, pattern)(text)] += 1
    return uses
