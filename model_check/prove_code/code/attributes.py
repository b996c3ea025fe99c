"""The hook for `thing.name`, which hides the internals of the models from the code.

The model of a list has a field `content`, and a real list has none. If the code could read it, or
find it with `hasattr`, it would behave differently in the proof than in a real run. So a model
shows only the attributes that its real class has too, and any other is refused.
"""

import logging
from types import ModuleType
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.strings import LOGGING
from ionian.model_check.prove_code.values.choices import Choice, resolve
from ionian.model_check.prove_code.values.counts import Counts
from ionian.model_check.prove_code.values.dicts import Keys, OpenDict, View
from ionian.model_check.prove_code.values.lists import Deque, Range
from ionian.model_check.prove_code.values.outboxes import Outbox
from ionian.model_check.prove_code.values.per_node_containers import PerNodeList, PerNodeSet, Union
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict, PerNodeKeys
from ionian.model_check.prove_code.values.ratios import Ratio
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.streams import Stream
from ionian.model_check.prove_code.values.tables import Set
from ionian.model_check.prove_code.values.terms import Bool, Bytes, Int, Symbolic, Text

_MODELS = (Choice, Counts, Deque, Outbox, Range, Ratio, Stream, Keys, OpenDict, Set, View)
_PER_NODE_CONTAINERS = (PerNodeDict, PerNodeKeys, PerNodeList, PerNodeSet, Union)
_OTHERS = (Bool, Bytes, Int, Text, logging.getLogger())
GUARDED = {
    "args",
    *[name for each in (*_MODELS, *_PER_NODE_CONTAINERS, *_OTHERS) for name in dir(each)],
}
GUARDED -= LOGGING.keys()
"""Rewritten code asks `attribute` for these names. No model has any other."""


class Trusted:
    """The base of an obligation's stand-ins for the caller's objects. They run as they are."""


def attribute(thing: object, name: str) -> Any:
    """`thing.name`."""
    if now.is_symbolic:
        thing = resolve(thing)
        if _hides(thing, name):
            kind = getattr(type(thing), "stands_for", type(thing))
            raise Undecided(f"`.{name}` of this {kind.__name__} is not modelled")
    return getattr(thing, name)


def _hides(thing: object, name: str) -> bool:
    """Whether reading this attribute could give something else than in a real run."""
    if isinstance(thing, Symbolic):
        is_of_the_model = name.startswith("_") and is_python(thing.stands_for.__module__)
        return is_of_the_model or not hasattr(thing.stands_for, name)
    if isinstance(thing, logging.Logger):
        return name not in LOGGING
    # The errors of the models have different messages from Python's.
    return name == "args" and type(thing).__module__ == "builtins"


def looked_up(thing: object, name: str, /, *default: object) -> Any:
    """`getattr`."""
    thing = resolve(thing)
    if name.startswith("__") or isinstance(thing, Trusted | ModuleType):
        raise Undecided(f"looking up `.{name}` is not modelled")
    now.path.search.dependencies.add(f".{name}")
    is_computed = isinstance(getattr(type(thing), name, None), property)
    try:
        return attribute(thing, name)
    except AttributeError:
        if is_computed or len(default) != 1:  # within a property, a model may have caused it
            raise
        return default[0]
