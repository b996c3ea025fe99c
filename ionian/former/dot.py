"""Writes graphs in the language of Graphviz."""

from __future__ import annotations

from collections.abc import Iterable


def quoted(text: str) -> str:
    """A name or a label."""
    escaped = text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return f'"{escaped}"'


def digraph(name: str, statements: Iterable[str]) -> str:
    """A directed graph of boxes."""
    style = ("node [shape=box, fontname=monospace, fontsize=9]", "edge [fontsize=9]")
    body = "".join(f"  {statement};\n" for statement in (*style, *statements))
    return f"digraph {quoted(name)} {{\n{body}}}\n"
