"""Finds the functions of a spec that its user has written or edited."""

import ast
import functools
import json
from collections.abc import Iterable

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.parse_record import reading_of
from ionian.language.source import first_line
from ionian.language.unedited import RECORD, digest_of, is_unedited

FUNCTIONS = RECORD.with_name("unedited-functions.json")
"""For each shipped module, the digests of its functions. `python -m ionian.generate` writes it."""


def own_functions(spec: type) -> list[Definition]:
    """All functions in the user's files, and those of the shipped files that were edited."""
    read = list(reading_of(spec).definitions())
    edited = {file for file in {each.source.file for each in read} if not is_unedited(file)}
    return [each for each in read if each.source.file in edited and not _is_as_shipped(each)]


def has_part_of(definition: ir.Action | ir.Property, functions: Iterable[Definition]) -> bool:
    """Whether an action or a property runs a line of these functions."""
    body = definition.body if isinstance(definition, ir.Action) else (definition.body,)
    parts = (part for part in ir.walk_once(body) if isinstance(part, ir.Expr | ir.Statement))
    lines = {(part.place.file, part.place.line) for part in (definition, *parts)}
    return any((each.source.file, n) in lines for each in functions for n in _lines_of(each.tree))


def function_digest(text: str, tree: ast.FunctionDef) -> str:
    """What the record keeps of a function in the text of a file."""
    lines = text.split("\n")
    return digest_of("\n".join(lines[number - 1].rstrip() for number in _lines_of(tree)))[:8]


def _lines_of(tree: ast.FunctionDef) -> range:
    return range(first_line(tree), (tree.end_lineno or tree.lineno) + 1)


def _is_as_shipped(function: Definition) -> bool:
    digest = function_digest(function.text, function.tree)
    return is_shipped(function.source.file) and digest in _recorded()


@functools.cache
def _recorded() -> frozenset[str]:
    return frozenset(" ".join(json.loads(FUNCTIONS.read_bytes()).values()).split())
