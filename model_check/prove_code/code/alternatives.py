"""What to write in place of a part of Python that has no model.

If the code calls `print`, the proof refuses, and its message ends with the advice from this table.
No verdict depends on the table.
"""

from ionian.model_check.prove_code.values.signals import PLAINER

_BY_ADVICE = {
    "log it with `logging.getLogger(__name__)`": "print warn",
    "count the calls of `tick` in a field": "time monotonic perf_counter time_ns monotonic_ns",
    "compute with integers: `-(-a // b)` rounds up, and `a // b` down": "ceil floor round",
    "write a `for` loop, or `sum`, `min` or `max`": "reduce",
    "write a slice, as in `items[:count]`": "islice",
    "write a comprehension": "starmap compress filterfalse from_iterable repeat",
    "write a lambda": "partial methodcaller",
    "copy each container, as in `list(items)`": "deepcopy",
    "name the fields, as in `(ballot.round, ballot.proposer)`": "astuple asdict _asdict vars",
    "call the function without its cache": "_lru_cache_wrapper",
    "choose the method with `match` or `isinstance`": "singledispatchmethod",
    "write a plain dict, with `get` or `setdefault`": "mappingproxy defaultdict OrderedDict",
    "write `try` and `finally`": "With",
    "move it to the top level of the module": "Import ImportFrom ClassDef",
    "keep that value in a field, or return it": "Global Nonlocal",
    "write `for item in items: yield item`": "YieldFrom",
}
"""The names of functions, of classes, and of syntax as the module `ast` calls it."""
ALTERNATIVES = {name: advice for advice, names in _BY_ADVICE.items() for name in names.split()}


def instead_of(thing: object) -> str:
    """The advice for a function, a class, or an object of a class."""
    names = type(thing).__name__, getattr(thing, "__name__", "")
    return next((ALTERNATIVES[name] for name in names if name in ALTERNATIVES), PLAINER)
