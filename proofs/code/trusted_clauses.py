"""Tells the shipped clauses of the invariants, which are trusted, from those that a user adds.

A pre-state has some clauses built in: its node and the spec share one variable for the vote. If
`vote_is_the_specs` were weakened, each call would still assume all of it, but claim only a part.
So a record has the digest of each shipped definition, and an edit of one leaves the proof open.

A user's new clause needs no trust, because each call both assumes and claims all of it. It is
evaluated under stricter rules, which is why `is_trusted` tells the two kinds apart.
"""

import ast
import hashlib
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

from ionian.language.errors import short_path
from ionian.model_check.prove_code.values.signals import Unanswered

_FOLDER = Path(__file__).parent
RECORD = _FOLDER.parent / "_records" / "trusted-clauses.txt"


def definitions() -> Iterator[str]:
    """The lines of a new record. Each has a file, a function, and the digest of its body."""
    for file in sorted(_FOLDER.rglob("invariant.py"), key=Path.as_posix):
        text = file.read_bytes()
        lines = text.splitlines()
        nodes = ast.parse(text).body
        functions = {node.name: node for node in nodes if isinstance(node, ast.FunctionDef)}
        for name, node in functions.items():
            body = node.body[1:] if ast.get_docstring(node) else node.body
            code: list[ast.expr | ast.stmt] = [*node.decorator_list, *body]
            parts = [lines[each.lineno - 1 : each.end_lineno] for each in code]
            digest = hashlib.sha256(repr(parts).encode()).hexdigest()[:16]
            yield f"{file.relative_to(_FOLDER).as_posix()} {name} {digest}"


@cache
def recorded() -> str:
    """The text of the record."""
    return RECORD.read_text(encoding="utf-8")


@cache
def is_trusted(clause: Callable[..., object]) -> bool:
    """Whether the record has a clause."""
    file = clause.__module__.partition("proofs.code.")[2].replace(".", "/")
    return f"\n{file}.py {clause.__name__} " in f"\n{recorded()}"


def demand_trusted_clauses(core: str) -> None:
    """Raise Unanswered if one of a core's recorded definitions has changed, or is gone."""
    for line in sorted({*recorded().splitlines()} - {*definitions()}):
        file, name, _ = line.split()
        if file.startswith(core):
            reason = f"`{name}` has changed, but the pre-states may rely on all that it said"
            advice = "restore it, and add a clause of another name (proofs/code/README.md)"
            raise Unanswered(reason, advice, short_path(str(_FOLDER / file)))
