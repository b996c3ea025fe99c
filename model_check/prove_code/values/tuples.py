"""A model of a tuple of any length, such as `tuple(commands)`.

A tuple of known length needs no model: a plain one can hold symbolic items. One that is made from
an open list reuses the model of that list, with each change refused.
"""

from collections.abc import Iterable
from typing import NoReturn

from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.lists import Items, List, content_of, items_in
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import to_iterate


class OpenTuple(List):
    """A tuple that is read like a list of any length. `+` and `+=` make a new one."""

    __slots__ = ()
    stands_for = tuple

    def _refuse(self, *_: object) -> NoReturn:
        raise Undecided("this use of a tuple of any length is not modelled")

    _set = __mul__ = __rmul__ = __imul__ = __hash__ = _refuse  # type: ignore[assignment]  # unlike a list's
    __setitem__ = __delitem__ = _refuse

    def _items_of(self, other: object) -> Items[object]:
        if type(resolve(other)) not in (tuple, OpenTuple):
            self._refuse()
        return items_in(other)

    def __add__(self, other: object) -> OpenTuple:
        return OpenTuple(items_in(self).then(self._items_of(other)))

    def __radd__(self, other: object) -> OpenTuple:
        return OpenTuple(self._items_of(other).then(items_in(self)))

    __iadd__ = __add__


def tuple_of(values: Iterable[object] = ()) -> object:
    """`tuple(values)`."""
    content = content_of(to_iterate(values))
    return OpenTuple(content) if isinstance(content, Items) else tuple(content)
