"""The forms in which a spec can use the functions and methods that the reference lists.

A refusal of another form must not say that the function itself is unsupported.
"""

import ast

from ionian.language.parsing.idioms.position_advice import ONE_HIGHER
from ionian.language.types import MapType, SeqType, SetType, Type

_PAIRS = "in a `for` with a name for each value, as in for a, b in"
_FUNCTIONS = {
    "abs": "write abs(x) for one number",
    "combinations": (
        "there is no equivalent; itertools.permutations(s, 2) has each pair in both orders, "
        "and subsets(Node) has sets of any size"
    ),
    "copy": "write set(x) for a fixed set, or Map(x) for a table",
    "deepcopy": "write set(x) for a fixed set, or Map(x) for a table",
    "enumerate": (f"positions count from 1: {ONE_HIGHER}; write for i, entry in enumerate(log, 1)"),
    "filter": "write set(filter(function, s)) with a function of one value",
    "map": "write set(map(function, s)) with a function of one value",
    "permutations": f"use it {_PAIRS} itertools.permutations(s, 2)",
    "product": f"use it {_PAIRS} itertools.product(s, t)",
    "quorums": "use it in a `for`, as in any(... for q in quorums(Node))",
    "range": "use it in a `for`, as in {t for t in range(term)}",
    "require": "write it on a line of its own, in an action",
    "sorted": "write sorted(x.term for x in s)[k], or max(s, key=...)",
    "subsets": "use it in a `for`, as in any(... for s in subsets(Node))",
    "zip": (
        "it joins two sequences in a `for`; "
        "else iterate over the positions, which count from 1: for i in log.indices()"
    ),
}
METHODS: dict[type[Type], tuple[str, ...]] = {
    SetType: ("add", "remove", "discard", "update", "clear", "copy", "union", "intersection"),
    SeqType: ("append", "extend", "pop", "clear", "copy", "count", "indices"),
    MapType: ("copy", "get", "items", "values"),
}


def other_form(call: ast.Call) -> str:
    """What a refusal has found, if the language has a function, but not this form of it."""
    name = ast.unparse(call.func).rpartition(".")[2]
    return f"`{ast.unparse(call)}` is not a form of `{name}` that a spec can use here"


def usage_of(call: ast.Call) -> str:
    """How to use a function of the language. Empty for any other function."""
    name, given = ast.unparse(call.func).rpartition(".")[2], ", ".join(map(ast.unparse, call.args))
    if name in ("list", "tuple"):
        return (
            f"if order and repetitions do not matter, write set({given})" if given else "write []"
        )
    return _FUNCTIONS.get(name, "")


def usage_of_method(name: str) -> str:
    """How to use a method of a sequence."""
    forms = {
        "append": "log.append(entry)",
        "clear": "log.clear() on a line of its own",
        "copy": "log.copy()",
        "count": "log.count(entry)",
        "extend": "log.extend(other)",
        "indices": "it in a `for`, as in any(... for i in log.indices())",
        "pop": "log.pop() or log.pop(0) on a line of its own",
    }
    return f"write {forms[name]}"


def has_method(type_: Type, name: str) -> bool:
    """Whether the language has a method for values of a type, in some form."""
    return name in METHODS.get(type(type_), ())
