"""Lists the modules of a checkout, and the names without an underscore that each one defines.

`imports.txt` has the releases up to 0.8.0. Add no later one: it would pin their inner names, and
`surface.py` records the public ones. This command has made the list:

    python -m tests.released.imports CHECKOUT
"""

import ast
import sys
from pathlib import Path

from tests.released.surface import PACKAGES

LIST = Path(__file__).with_suffix(".txt")
GONE = "-"
"""Stands before an inner name whose job no present name does."""


def defined_names(file):
    for statement in ast.parse(file.read_bytes()).body:
        match statement:
            case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
                yield statement.name
            case ast.Assign() | ast.AnnAssign(value=ast.expr()):
                for target in getattr(statement, "targets", None) or [statement.target]:
                    parts = getattr(target, "elts", [target])
                    yield from (part.id for part in parts if isinstance(part, ast.Name))


def read():
    """The names of each module."""
    lines = map(str.split, LIST.read_text(encoding="utf-8").splitlines())
    return {module: set(names) for module, *names in lines}


def add(checkout):
    modules = read()
    for package in PACKAGES:
        for file in (*checkout.glob(f"{package}/**/*.py"), *checkout.glob(f"{package}.py")):
            module = ".".join(file.relative_to(checkout).with_suffix("").parts)
            names = modules.setdefault(module.removesuffix(".__init__"), set())
            public = [name for name in defined_names(file) if not name.startswith("_")]
            names |= {name for name in public if GONE + name not in names}
    lines = [" ".join([module, *sorted(names)]) for module, names in sorted(modules.items())]
    LIST.write_text("\n".join(lines) + "\n", encoding="utf-8")


if __name__ == "__main__":
    add(Path(sys.argv[1]))
