"""Reads annotations, so that no result depends on `from __future__ import annotations`.

With that import, an annotation is a string. Without it, Python evaluates the annotation when it is
first read, and raises NameError for a name that only type checkers import. So do not read
`__annotations__`, or the `type` of a dataclass's field. The cores call `get_type_hints` themselves,
because they import nothing else of Ionian.
"""

import inspect
import re
import typing
from annotationlib import Format, get_annotations, type_repr
from collections.abc import Callable, Iterable, Mapping
from dataclasses import fields
from typing import Any


def annotations_of(owner: Any) -> dict[str, Any]:
    """The annotations of a function, or of a class without its bases. `resolved` gives types."""
    return get_annotations(owner, format=Format.FORWARDREF)


def annotation_texts(owner: Any) -> dict[str, str]:
    """The annotations as they are written, also those below an `if` that was not taken."""
    return get_annotations(owner, format=Format.STRING)


def resolved(annotation: object, names: Mapping[str, object]) -> Any:
    """The type that an annotation means, given the names of its module. Raises NameError."""
    holder = type("Holder", (), {"__annotations__": {"value": annotation}})
    return typing.get_type_hints(holder, dict(names), {})["value"]


def field_types(cls: type, known: Iterable[type] = ()) -> dict[str, Any]:
    """The type of each field of a dataclass. It is a `ForwardRef` if a name is undefined.

    The module of the class need not import the `known` classes at run time.
    """
    names = {each.__name__: each for each in known}
    hints = typing.get_type_hints(cls, localns=names, format=Format.FORWARDREF)
    return {each.name: hints[each.name] for each in fields(cls)}


def short_name(type_: object) -> str:
    """A type without the names of modules, such as `list[Vote]`, for a message."""
    return re.sub(r"(\w+\.)+", "", type_repr(type_))


def signature_of(function: Callable[..., object]) -> inspect.Signature:
    """`inspect.signature`, which never fails for an annotation."""
    return inspect.signature(function, annotation_format=Format.FORWARDREF)
