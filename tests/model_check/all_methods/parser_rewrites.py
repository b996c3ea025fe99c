"""Lists the parser's rewrites by reading its source, and finds those that it applies to a spec.

So a new rewrite, built-in function or statement fails a test until `body_forms.py` reaches it.
"""

import ast
import functools
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from ionian import language

_FOLDER = Path(language.__file__).parent
_MAKERS = {"expression", "assignment", "union_of", "_joined", "ast.copy_location"}
_EDITORS = ("parser.replace", "parser.convert", "edits.setdefault")
_OF_IDIOMS = {"rewrites.py", "statements.py", "accumulators.py", "matches.py", "patterns.py"}
_DISPATCHING = {"_of_language", "_statement", "meaning_of", "_rewritten", "_accumulated", "_filled"}
"""Each `case` of these functions reads a form of its own."""


class Rewrite(NamedTuple):
    file: str
    line: int
    function: str

    def __str__(self):
        return f"{Path(self.file).relative_to(_FOLDER).as_posix()}:{self.line} {self.function}"


@functools.cache
def all_rewrites():
    """The lines that build new syntax, that edit what CPython runs, or that read a form."""
    files = [*_FOLDER.glob("parsing/**/*.py"), *_FOLDER.glob("rewriting/*.py")]
    found = set()
    for file in files:
        nodes = ast.walk(ast.parse(file.read_text(encoding="utf-8")))
        for function in (node for node in nodes if isinstance(node, ast.FunctionDef)):
            found |= {Rewrite(str(file), line, function.name) for line in _lines(file, function)}
    return sorted(found)


def _lines(file, function):
    for node in ast.walk(function):
        match node:
            case ast.Call(called):
                name = ast.unparse(called)
                makes_syntax = name == "expression" or (name in _MAKERS and file.name in _OF_IDIOMS)
                if makes_syntax or name.endswith(_EDITORS):
                    yield node.lineno
            case ast.Subscript(ast.Attribute(attr="edits"), ctx=ast.Store()):
                yield node.lineno
            case ast.match_case(body=[first, *_]) if function.name in _DISPATCHING:
                if ast.unparse(first) != "return None":
                    yield first.lineno


@contextmanager
def applied_rewrites():
    """Gives a set, which gets the rewrites that run within the block."""
    found, lines, earlier = set(), set(), sys.gettrace()
    functions = {rewrite.function for rewrite in all_rewrites()}

    def on_line(frame, _event, _argument):
        lines.add((frame.f_code.co_filename, frame.f_lineno))
        return on_line

    def on_call(frame, _event, _argument):
        outer = frame.f_code.co_qualname.partition(".<locals>")[0]
        return on_line if outer.rpartition(".")[2] in functions else None

    sys.settrace(on_call)
    try:
        yield found
    finally:
        sys.settrace(earlier)
    found.update(each for each in all_rewrites() if (each.file, each.line) in lines)
