"""Gives a built field its value after any number of iterations of a loop.

The proof of a loop skips to an arbitrary iteration, by giving the abstract fields arbitrary values.
The real fields that a view builds from them must follow. To *renew* one is to store that new value.

A local name may hold the field's container or object, and must see later changes. So these are
renewed in place, and an iteration may change only their content. Any other value is replaced, and
an iteration may replace it too. Nobody then knows whether the old value and the new one share a
container. So neither container may change any more, and the old one may not return to the node.
"""

from collections.abc import Callable
from typing import Any, NoReturn

from ionian.model_check.prove_code.values.choices import cases_of, resolve
from ionian.model_check.prove_code.values.containers import Mutable
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.file import EDIT_THE_VIEW

type Free = set[tuple[int, str]]
"""What an iteration may change: the id of each object, with the name of its field."""


class Renewal:
    """The renewals of one path.

    Args:
        own_parts: The containers and changeable objects in a value, including itself, that
            belong to no stored field and to no constant.
    """

    def __init__(self, own_parts: Callable[[object], list[object]]) -> None:
        self._own_parts = own_parts
        self.in_place: dict[int, object] = {}
        self.sealed: dict[int, Mutable] = {}
        """The containers that may stay in a built field, although they count as constants."""
        self._used: dict[int, object] = {}
        self._place = ""

    def renew(self, holder: object, name: str, new: object, in_place: bool, place: str) -> Free:
        """Give a field a new value. `place` is that of its builder."""
        self._place = place
        old = getattr(holder, name)
        if in_place and any(self._is_own(case) for _, case in cases_of(old)):
            old = resolve(old)
            new = resolve(new)
            if self._is_own(old):
                return set() if new is old else self._copy_into(old, new)
        for part in self._own_parts(old):
            self.sealed.pop(id(self._seal(part)), None)
        self.sealed |= {id(part): self._seal(self._use(part)) for part in self._own_parts(new)}
        object.__setattr__(holder, name, new)
        return {(id(holder), name)}

    def _is_own(self, value: object) -> bool:
        is_sealed = isinstance(value, Mutable) and value.is_constant
        return not is_sealed and any(part is value for part in self._own_parts(value))

    def _copy_into(self, old: Any, new: Any) -> Free:
        if type(new) is not type(old) or not self._is_own(new):
            self._refuse()
        self.in_place[id(old)] = old
        self._use(new)
        if isinstance(old, Mutable):
            if len(self._own_parts(old)) + len(self._own_parts(new)) > 2:
                self._refuse()
            for part in old.parts:
                setattr(old, part, getattr(new, part))
            return {(id(old), "")}
        fields = fields_of(new)
        if fields.keys() != fields_of(old).keys():
            self._refuse()
        return {
            free
            for name, value in fields.items()
            for free in self.renew(old, name, value, True, self._place)
        }

    def _use(self, new: object) -> object:
        """Refuse a new object that has been stored before.

        Two fields that share a new object would not share it after a copy.
        """
        if id(new) in self._used:
            self._refuse()
        self._used[id(new)] = new
        return new

    def _seal(self, part: object) -> Mutable:
        """Make a container a constant, so that each later change of it is refused."""
        if not isinstance(part, Mutable):
            self._refuse()
        part.is_constant = True
        return part

    def _refuse(self) -> NoReturn:
        reason = "a loop may change what this builder reads, and its objects cannot be renewed"
        raise Undecided(reason, EDIT_THE_VIEW, self._place)
