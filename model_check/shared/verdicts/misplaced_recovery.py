"""Refuses a `Recovery` that no check would read.

Whoever writes one wants to know whether the cluster can get stuck. If it were ignored, a stuck
design would pass. A name that the file reads elsewhere is only a step towards the declaration.
"""

import ast
from collections.abc import Iterable, Mapping
from typing import Any

from ionian.language.declarations.recovery import Recovery
from ionian.language.introspection.members import owners_of
from ionian.language.parsing.recovery_roles import ATTRIBUTE
from ionian.language.source import ClassText, find_class_text, top_level
from ionian.spec.language import Protocol


def refuse_misplaced_recovery(spec: type[Protocol]) -> None:
    """Raise SpecError for one under another name in a class, or outside the class in its file."""
    texts = [text for owner in owners_of(spec, Protocol) if (text := find_class_text(owner))]
    declared = [vars(owner).get(ATTRIBUTE) for owner in spec.__mro__]
    for text in texts:
        _refuse_in_class(text, _with_a_recovery(vars(text.cls), declared))
    for text in reversed(texts):
        names = _with_a_recovery(text.source.names, declared)
        # The file of a base class may offer declarations to other files.
        _refuse_in_module(text, [name for name in names if text is texts[-1] or name == ATTRIBUTE])


def _with_a_recovery(members: Mapping[str, Any], declared: list[object]) -> list[str]:
    """The names that hold a `Recovery` other than the declared ones, also in a collection."""
    found = []
    for name, value in members.items():
        # `isinstance` would resolve a proxy, and a file may have any object among its globals.
        parts = value if type(value) in (tuple, list) else (value,)
        recoveries = (part for part in parts if type(part) is Recovery)
        if any(all(each is not known for known in declared) for each in recoveries):
            found.append(name)
    return found


def _refuse_in_class(text: ClassText, names: list[str]) -> None:
    settings = (item for item in text.tree.body if not isinstance(item, ast.FunctionDef))
    read = _read_names(settings) if names else set()
    for name in names:
        if name != ATTRIBUTE and name not in read | _read_attributes(text):
            found = f"`{name}` is a Recovery, but a check reads only `{ATTRIBUTE}`"
            raise text.place_of(name).error(f"{found}; write {ATTRIBUTE} = Recovery(...)")


def _refuse_in_module(text: ClassText, names: list[str]) -> None:
    unread = set(names) - _read_names([text.module]) if names else set()
    for statement in top_level(text.module) if unread else ():
        match statement:
            case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
                if name in unread:
                    found = f"`{name}` is a Recovery outside any class, so no check reads it"
                    instead = f"write {ATTRIBUTE} = Recovery(...) in the class {text.tree.name}"
                    raise text.source.place(statement).error(f"{found}; {instead}")


def _read_names(trees: Iterable[ast.AST]) -> set[str]:
    nodes = (node for tree in trees for node in ast.walk(tree))
    return {node.id for node in nodes if isinstance(node, ast.Name) and type(node.ctx) is ast.Load}


def _read_attributes(text: ClassText) -> set[str]:
    """The members that the file reads as `TheClass.member`."""
    return {
        node.attr
        for node in ast.walk(text.module)
        if isinstance(node, ast.Attribute) and type(node.ctx) is ast.Load
        if ast.unparse(node.value) == text.tree.name
    }
