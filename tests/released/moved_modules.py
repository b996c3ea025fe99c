"""Lets an earlier commit's tests import the internal modules that have moved since.

Its fixtures and helpers need some of them. Its manual and its examples stay as they are.
"""

import re

_FROM_IMPORT = re.compile(r"^( *)from (ionian[\w.]*) import (\([\w\s,]*\)|[\w, ]+)$", re.MULTILINE)


def moves_in(renames, exists):
    """The present name of each module that is gone. `renames` has pairs of paths, as from git."""
    pairs = [(_module(old), _module(new)) for old, new in renames if old.endswith(".py")]
    return {old: new for old, new in pairs if not exists(old)}


def _module(path):
    name = path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")
    return f"ionian.{name.removeprefix('ionian.')}"


def with_present_imports(text, moves):
    """The text of a test file. `from PACKAGE import MODULE` may need a line for each module."""

    def split(found):
        indent, package, listed = found.groups()
        names = [name.strip() for name in listed.strip("()").split(",") if name.strip()]
        if not any(f"{package}.{name.split()[0]}" in moves for name in names):
            return found[0]
        return "\n".join(indent + _import_of(package, name, moves) for name in names)

    def moved(found):
        parts = found[0].split(".")
        for length in range(len(parts), 1, -1):
            if present := moves.get(".".join(parts[:length])):
                return ".".join([present, *parts[length:]])
        return found[0]

    return re.sub(r"(?<![\w.])ionian(?:\.\w+)+", moved, _FROM_IMPORT.sub(split, text))


def _import_of(package, item, moves):
    name, _, alias = item.partition(" as ")
    if present := moves.get(f"{package}.{name}"):
        return f"import {present} as {alias or name}"
    return f"from {package} import {item}"
