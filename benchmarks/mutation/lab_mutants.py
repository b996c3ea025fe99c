"""Every mutant of the handlers in a solution of a lab."""

import ast
import difflib
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from benchmarks.mutation.deletions import deletions_of

_NEIGHBOURS = {
    ast.Eq: (ast.LtE, ast.GtE),
    ast.NotEq: (ast.Lt, ast.Gt),
    ast.Lt: (ast.NotEq,),
    ast.Gt: (ast.NotEq,),
    ast.LtE: (ast.Eq,),
    ast.GtE: (ast.Eq,),
}
"""Comparisons that differ in one of the three cases, and that mutmut does not try."""


def mutants_of(file: Path, skeleton: Path, *, with_mutmut: bool = True) -> dict[str, str]:
    """The text of each mutant, by its change. The skeleton's own lines are not mutated."""
    text = file.read_text(encoding="utf-8")
    sources = [*_with_deletions(file), *_with_other_comparisons(text)]
    if with_mutmut:
        from benchmarks.mutation.sample import shuffled  # noqa: PLC0415  # needs the extra

        sources += sorted(mutant.source() for mutant in shuffled([file], 0))
    original, given = _functions(text), _functions(skeleton.read_text(encoding="utf-8"))
    found, seen = {}, Counter[str]()
    for source in dict.fromkeys(ast.unparse(ast.parse(each)) for each in sources):
        for function, lines in _functions(source).items():
            if lines == original[function]:
                continue
            difference = [*difflib.ndiff(original[function], lines)]
            old, new = ([line[2:] for line in difference if line[0] == sign] for sign in "-+")
            if old[0] not in given.get(function, ()):
                name = f"{function.partition('.')[2]}: {old[0]} => {' '.join(new)}"
                seen[name] += 1
                found[name + (f" #{seen[name]}" if seen[name] > 1 else "")] = source
    return found


def _functions(text: str) -> dict[str, list[str]]:
    module = ast.parse(text)
    owners = {"": module} | {c.name: c for c in module.body if isinstance(c, ast.ClassDef)}
    return {
        f"{name}.{function.name}": [line.strip() for line in ast.unparse(function).splitlines()]
        for name, owner in owners.items()
        for function in owner.body
        if isinstance(function, ast.FunctionDef)
    }


def _with_deletions(file: Path) -> Iterator[str]:
    module = ast.parse(file.read_text(encoding="utf-8"))
    for deletion in deletions_of(file, module):
        with deletion.applied():
            source = ast.unparse(module)
        yield source


def _with_other_comparisons(text: str) -> Iterator[str]:
    module = ast.parse(text)
    for node in ast.walk(module):
        for position, operator in enumerate(node.ops if isinstance(node, ast.Compare) else ()):
            for other in _NEIGHBOURS.get(type(operator), ()):
                node.ops[position] = other()
                yield ast.unparse(module)
            node.ops[position] = operator
