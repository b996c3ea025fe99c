"""Whether a new field looks like one that is gone. This only guides guesses and drafts.

If the field `votes: set[int]` has vanished and `granted: set[int]` has appeared, it was probably
renamed. So types are reduced to coarse *kinds*, which ignore what a refactor often changes, such as
a list that becomes a deque. A property that only returns another field is a further clue.
"""

import ast
import inspect
import textwrap
from collections import deque
from collections.abc import Callable
from types import FunctionType, UnionType
from typing import Any, Union, get_args, get_origin

from ionian.model_check.prove_code.values.records import field_names

type Kind = frozenset[object]


def word_of(path: str) -> str:
    """The last name of a path, without its underscores."""
    return path.rpartition(".")[2].strip("_")


def kind_of(type_: Any) -> Kind:
    """The alternatives of a type. A deque counts as a list."""
    origin = get_origin(type_) or type_
    parts = get_args(type_)
    if origin in (Union, UnionType):
        return frozenset().union(*map(kind_of, parts))
    if origin in (list, deque, set, dict):
        container = list if origin is deque else origin
        return frozenset({(container, kind_of(parts[-1])) if parts else container})
    if origin is FunctionType:
        return frozenset({Callable})
    return frozenset({origin})


def _as_tuples(kind: Kind) -> Kind:
    """A tuple may become a record of any class."""
    found: set[object] = set()
    for each in kind:
        if isinstance(each, tuple):
            found.add((each[0], _as_tuples(each[1])))
        else:
            found.add(tuple if isinstance(each, type) and field_names(each) else each)
    return frozenset(found)


def fits(found: Kind, wanted: Kind) -> bool:
    """Whether a field of the kind `found` may be one of the kind `wanted`.

    A field without an annotation shows only one alternative, and no items.
    """
    bare = {each[0] if isinstance(each, tuple) else each for each in wanted}
    return found <= wanted | bare or _as_tuples(found) <= wanted | bare


def returned_path(getter: Any) -> str:
    """`a.b` if a function only returns `self.a.b`. Otherwise a text that is no field's path."""
    try:
        (tree,) = ast.parse(textwrap.dedent(inspect.getsource(getter))).body
    except OSError, TypeError, SyntaxError:
        return ""
    match tree:
        case ast.FunctionDef(body=[ast.Return(found)] | [ast.Expr(), ast.Return(found)]) if found:
            return ast.unparse(found).removeprefix("self.")
    return ""
