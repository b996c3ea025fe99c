"""The lines that enforce a rule: guards in a spec, and marked statements in `impl/`."""

import ast
import linecache
import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ionian.folders import folder_of
from ionian.language import ir
from ionian.language.source import comment_above, module_tree, statement_at, statements_around
from ionian.spec.language import Protocol

ROOT = folder_of("proofs").parent
_MARK = re.compile(r"\s*# Rule: (.+)\.")
_LONGEST = 12
"""Of a longer `if` or loop, an excerpt shows only the head and the first statement."""


@dataclass(frozen=True)
class Excerpt:
    """Some lines of a function, from `line` on."""

    file: Path
    line: int
    function: str
    text: str

    @property
    def lines(self) -> list[str]:
        """The text with each comment on one line, so that it can be wrapped at another width."""
        lines: list[str] = []
        for line in self.text.splitlines():
            last = lines[-1] if lines else ""
            goes_on = _is_comment(last) and not _MARK.fullmatch(last)
            if goes_on and _is_comment(line):
                lines[-1] += line.lstrip().removeprefix("#")
            else:
                lines.append(line)
        return lines


@dataclass(frozen=True)
class Mark:
    """A comment `# Rule: NAME.`, with the statement below it."""

    rule: str
    excerpt: Excerpt


def guards(protocol: type[Protocol], rule: str) -> list[Excerpt]:
    """The statements of a spec's actions and helpers that name a rule, given by its id."""
    nodes = ir.walk_all(protocol.ir.actions)
    places = [n.place for n in nodes if isinstance(n, ir.InForce) and n.rule == rule]
    places += [n.condition.place for n in nodes if isinstance(n, ir.Require) and n.rule == rule]
    found = {_excerpt(place.file, place.line) for place in places}
    return sorted(found, key=lambda excerpt: (excerpt.file, excerpt.line))


def marks(package: str, rule: str | None = None) -> Iterator[Mark]:
    """The marks in a folder of `impl/`: those of one rule, or all."""
    for file in sorted((ROOT / "impl" / package).glob("*.py")):
        lines = linecache.getlines(str(file))
        for number, line in enumerate(lines, start=1):
            mark = "# Rule" in line and _MARK.fullmatch(line.rstrip())
            if mark and rule in (None, mark[1]):
                below = number
                while _is_comment(lines[below - 1]):
                    below += 1
                yield Mark(mark[1], _excerpt(str(file), below))


def _is_comment(line: str) -> bool:
    return line.lstrip().startswith("#")


def _excerpt(file: str, line: int) -> Excerpt:
    """The statement at a line, with the comment above it."""
    statement = statement_at(file, line)
    assert statement is not None, "a guard or a mark is at a statement"
    function = _function_at(file, line)
    first = statement.lineno - len(comment_above(file, statement.lineno))
    last = _last_line(_first_use(statement, function) or statement)
    text = textwrap.dedent("".join(linecache.getlines(file)[first - 1 : last])).rstrip()
    return Excerpt(Path(file), first, function.name, text)


def _function_at(file: str, line: int) -> ast.FunctionDef:
    around = statements_around(module_tree(file), line)
    return next(node for node in around if isinstance(node, ast.FunctionDef))


def _first_use(statement: ast.stmt, function: ast.FunctionDef) -> ast.stmt | None:
    """The `if` that directly follows a named condition and tests it. It shows the consequence."""
    if not isinstance(statement, ast.Assign) or not isinstance(statement.targets[0], ast.Name):
        return None
    later = [n for n in ast.walk(function) if isinstance(n, ast.stmt)]
    later = [n for n in later if n.lineno > (statement.end_lineno or statement.lineno)]
    following = min(later, key=lambda node: node.lineno, default=None)
    if not isinstance(following, ast.If) or following.col_offset != statement.col_offset:
        return None
    tested = {name.id for name in ast.walk(following.test) if isinstance(name, ast.Name)}
    return following if statement.targets[0].id in tested else None


def _last_line(statement: ast.stmt) -> int:
    last = statement.end_lineno or statement.lineno
    is_long = last - statement.lineno >= _LONGEST
    if is_long and isinstance(statement, ast.If | ast.For | ast.While):
        return _last_line(statement.body[0])
    return last
