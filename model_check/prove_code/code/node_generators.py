"""Reduces a generator function over the nodes to the generator expression that it amounts to.

    def _missing(self):
        for a in self.config.acceptors:
            if a not in self._promises:
                yield a

This cannot run item by item in a cluster of any size. So whoever is about to read its first item
calls `started`, which runs the body up to the loop, as Python would at that moment. There, the
rewritten function hands over `(a for a in ... if ...)`, which has a model.
"""

import inspect
import sys
from contextvars import ContextVar
from operator import itemgetter
from types import FrameType, GeneratorType
from typing import cast

from ionian.model_check.prove_code.values.choices import resolve, truth
from ionian.model_check.prove_code.values.lists import Function
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.streams import Stream

_asked: ContextVar[FrameType | None] = ContextVar("the generator that starts", default=None)


def started[T](values: T) -> T:
    """Call this just before reading the first item of any iterable."""
    stream: object = values
    if type(stream) is not Stream:
        return values
    streams, frame = stream.down_to_a_generator()
    generator = streams[-1].source
    if not isinstance(generator, GeneratorType):
        return values
    is_new = inspect.getgeneratorstate(generator) == inspect.GEN_CREATED
    if is_new and is_asked_for_an_expression.__name__ in generator.gi_code.co_names:
        streams[-1].changes()
        token = _asked.set(frame)
        try:
            if rest := next(generator, None):
                streams[-1].continue_with(rest)
        finally:
            _asked.reset(token)
    return values


def is_asked_for_an_expression() -> bool:
    """Whether `started` is running the calling generator."""
    return _asked.get() is sys._getframe(1)


def as_expression(source: object, round_for: Function) -> Stream | None:
    """None for a loop that can run as it is. `round_for` gives an item in a tuple, or None."""
    if not reads_any_number_of_nodes(started(resolve(source))):
        return None
    return Stream(Stream(source, round_for), cast("Function", itemgetter(0)), truth)


def reads_any_number_of_nodes(values: object) -> bool:
    """Whether this is a container, or an unread iterator, over a cluster without a bound."""
    if type(values) is Stream and values.has_all_nodes():
        values = values.innermost_source()
    return isinstance(values, PerNodeContainer) and not values.rows.cluster.is_bounded
