"""Models of sets with a few possible members, and what `dicts.py` shares with them.

A set maps each possible member to a formula that says whether it is present. With
`{1: a, 2: b, 3: c}`, one path covers all eight sets of votes from three nodes: `len` is
`a + b + c`, and a union is an "or" for each key. A *table* is such a set, a dict, or a dict's view.

A key may be symbolic, such as the id of a node. Two keys of a table may then be equal, but each
operation ensures that at most one of them is present, so that nothing is counted twice. Where
Python's order of the items is unknown, a loop forks into every order.
"""

import enum
import operator
from collections.abc import Callable, Iterable, Iterator
from typing import Self, cast

from ionian.model_check.prove_code.values.choices import (
    Case,
    as_int,
    cases_of,
    one_of,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.containers import (
    Mutable,
    OfAllNodes,
    of_another_class,
    taken_for,
)
from ionian.model_check.prove_code.values.lists import Content, Lazy, content_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    Bytes,
    Int,
    Key,
    all_of,
    any_of,
    not_,
)

type Members = dict[object, bool]
"""For each possible key, as `stored_key` gives it: whether it is present."""
_MAX_IN_ANY_ORDER = 5


def stored_key(item: object) -> object:
    """A key that Python can hash. Other classes could be equal in ways that no model knows."""
    item = resolve(item)
    if isinstance(item, Int | Bytes):
        return item.key
    if type(item) is tuple:
        return tuple(map(stored_key, item))
    is_name = isinstance(item, type | enum.Enum) and not isinstance(item, int | str)
    if item is None or type(item) in (int, str, bytes) or is_name:
        return item
    kind = getattr(type(item), "stands_for", type(item))
    raise Undecided(f"a {kind.__name__} as a key of a set or a dict is not modelled")


def item_of_key(key: object) -> object:
    """The inverse of `stored_key`."""
    if type(key) is tuple:
        return tuple(map(item_of_key, key))
    return key.term if type(key) is Key else key


def are_equal_keys(a: object, b: object) -> bool:
    """Whether two stored keys are equal, without a fork."""
    found = a == b or same(item_of_key(a), item_of_key(b))
    return found if type(found) is bool else not now.path.knows(not_(found)) and found


def _has_key(members: Members, key: object) -> bool:
    return any_of(*[all_of(present, are_equal_keys(key, k)) for k, present in members.items()])


def has_member(members: Members, item: object) -> bool:
    """`item in members`, without a fork."""
    return any_of(*[all_of(c, _has_key(members, stored_key(x))) for c, x in cases_of(item)])


def _union(a: Members, b: Members) -> Members:
    union = dict(a)
    for key, present in b.items():
        others = {k: c for k, c in a.items() if k != key}
        union[key] = any_of(a.get(key, False), all_of(present, not_(_has_key(others, key))))
    return union


def _intersection(a: Members, b: Members) -> Members:
    return {key: all_of(present, _has_key(b, key)) for key, present in a.items()}


def _difference(a: Members, b: Members) -> Members:
    return {key: all_of(present, not_(_has_key(b, key))) for key, present in a.items()}


class Table(Mutable):
    """What sets, dicts and views of dicts share."""

    __slots__ = ()
    may_repeat_items = False

    def cases(self) -> list[Case[object]]:
        """Each item, with the condition under which it is there."""
        raise AssertionError("each subclass has its own")

    def size(self) -> int:
        """The number of items."""
        return sum(present for present, _ in self.cases())

    def is_filled(self) -> bool:
        """Whether it has an item."""
        return any_of(*[present for present, _ in self.cases()])

    def __bool__(self) -> bool:
        return bool(self.is_filled())

    def __len__(self) -> int:
        return operator.index(self.size())

    def has_order(self) -> bool:
        """Whether `cases` has Python's order."""
        return False

    def numbers(self) -> list[int] | None:
        """The items in some order; None unless all are integers."""
        cases = self.cases()
        if any(type(item) not in (int, Int) for _, item in cases):
            return None
        return [as_int(item) for present, item in cases if present]

    def version(self) -> object:
        """A value that differs whenever a key may have been added or removed."""
        raise AssertionError("each subclass has its own")

    def __iter__(self) -> Iterator[object]:
        version = self.version()
        waiting = [position for position, (present, _) in enumerate(self.cases()) if present]
        is_ordered = len(waiting) < 2 or self.has_order()
        if not is_ordered:
            if len(waiting) > _MAX_IN_ANY_ORDER:
                raise Undecided("the order of a large set or dict is not modelled", "sort it")
            now.run.approximate()
        while waiting:
            position = waiting[0] if is_ordered else resolve(one_of("next item", *waiting))
            waiting.remove(position)
            yield self.cases()[position][1]
            self.check_version(version)

    def check_version(self, version: object) -> None:
        """Refuse if keys changed during an iteration. Python may then raise, skip or repeat."""
        if self.version() != version:
            raise Undecided("a set or a dict changes while an iterator reads it")


def members_of(values: object) -> Members:
    """Each possible member of a set or any other collection, and whether it is one."""
    values = resolve(values)
    if isinstance(values, Table) and not values.may_repeat_items:
        return {stored_key(item): c for c, item in values.cases() if c is not False}
    if isinstance(values, set | frozenset):
        values = list(values)  # members have no order
    cases = values.cases() if isinstance(values, Table | Lazy) else cases_in(content_of(values))
    members: Members = {}
    for present, item in cases:
        for when, option in cases_of(item) if present is not False else ():
            members = _union(members, {stored_key(option): all_of(present, when)})
    return members


def partly_read(values: object) -> object:
    """The argument of a method such as `isdisjoint`, which Python may stop reading early.

    The model reads all items. So it refuses an iterator for which the difference could show.
    """
    values = resolve(values)
    if isinstance(values, Lazy):
        values = values.handed_over()
    if not isinstance(values, Mutable | tuple | list | set | frozenset | dict | range):
        raise Undecided("comparing a set with this iterator, and not with a set, is not modelled")
    return values


def to_iterate(values: object) -> object:
    """The values for a loop, with a model in place of a plain set.

    A constant set has another order in another process. So it takes every order, too.
    """
    values = resolve(values)
    is_plain_set = now.is_symbolic and type(values) in (set, frozenset)
    return FrozenSet(members_of(values)) if is_plain_set else values


def elements_of[K](values: Iterable[K]) -> list[Case[K]]:
    """Each possible member of a set, after the condition under which it is one."""
    if isinstance(values, OfAllNodes):
        return cast("list[Case[K]]", values.watched_items())
    return [(present, cast("K", item_of_key(key))) for key, present in members_of(values).items()]


def cases_in(content: Content) -> list[Case[object]]:
    """The distinct items of a list. If it has any length, they must all be the same class."""
    if isinstance(content, list):
        return [(True, item) for item in content]
    item = content.any_item()
    if not isinstance(item, type | enum.Enum):
        raise Undecided("a set of any size is not modelled")
    return [(content.size > 0, item)]


type _Combine = Callable[[Members, Members], Members]
DICT_KEYS: type = type({}.keys())


def _is_set(value: object) -> bool:
    return isinstance(value, SetLike) or type(value) in (set, frozenset, DICT_KEYS)


def _set_operator(connect: _Combine, swap: bool = False) -> Callable[[SetLike, object], _Members]:
    def method(self: SetLike, other: object) -> _Members:
        other = resolve(other)
        if isinstance(other, OfAllNodes):
            return cast("_Members", NotImplemented)
        if not _is_set(other):
            raise Undecided(f"a set is combined with a {type(other).__name__}")
        left, right = (other, self) if swap else (self, other)
        is_frozen = type_of(left) is frozenset and type_of(right) is not DICT_KEYS
        made = FrozenSet if is_frozen else Set
        return made(_combined(connect, left, right))

    return method


def _combined(connect: _Combine, left: object, right: object) -> Members:
    return connect(members_of(left), members_of(right))


class SetLike(Table):
    """The operators of sets."""

    __slots__ = ()
    __or__, __ror__ = _set_operator(_union), _set_operator(_union, swap=True)
    __and__, __rand__ = _set_operator(_intersection), _set_operator(_intersection, swap=True)
    __sub__, __rsub__ = _set_operator(_difference), _set_operator(_difference, swap=True)

    def has(self, key: object) -> bool:
        """`key in self`, without a fork."""
        return has_member(members_of(self), key)

    def __contains__(self, key: object) -> bool:
        return bool(self.has(key))

    def __eq__(self, other: object) -> bool:
        other = resolve(other)
        return all_of(self <= other, self >= other) if _is_set(other) else of_another_class(other)

    def __ne__(self, other: object) -> bool:
        return not_(self == other)

    __hash__ = Table.__hash__

    def __le__(self, other: object) -> bool:
        return not_((self - other).is_filled())

    def __ge__(self, other: object) -> bool:
        return not_(self.__rsub__(other).is_filled())

    def __lt__(self, other: object) -> bool:
        return all_of(self <= other, self != other)

    def __gt__(self, other: object) -> bool:
        return all_of(self >= other, self != other)


class _Members(SetLike):
    """What a set and a frozenset share."""

    __slots__ = ("members",)
    parts = ("members",)

    def __init__(self, members: Members) -> None:
        super().__init__()
        self.members = members

    def cases(self) -> list[Case[object]]:
        """Each possible member, with the condition under which it is present."""
        return [(present, item_of_key(key)) for key, present in self.members.items()]

    def version(self) -> object:
        """Each change gives it a new dict of members. The version keeps the old one alive."""
        return id(self.members), self.members

    def copy(self) -> Self:
        """As for a set. So are the methods below."""
        return type(self)(self.members)

    def union(self, other: Iterable[object]) -> Self:
        return type(self)(_combined(_union, self, other))

    def intersection(self, other: Iterable[object]) -> Self:
        return type(self)(_combined(_intersection, self, partly_read(other)))

    def difference(self, other: Iterable[object]) -> Self:
        return type(self)(_combined(_difference, self, other))

    def isdisjoint(self, other: Iterable[object]) -> bool:
        return not_(self.intersection(other).is_filled())

    def issuperset(self, other: Iterable[object]) -> bool:
        return Set(members_of(partly_read(other))) <= self

    def issubset(self, other: Iterable[object]) -> bool:
        return self <= Set(members_of(partly_read(other)))


class FrozenSet(_Members):
    """A frozenset: it has the operators of a set, and no method that changes it."""

    __slots__ = ()
    stands_for = frozenset


class Set(_Members):
    """A mutable set. Each change replaces `members`, so that a join can restore the old ones."""

    __slots__ = ()
    stands_for = set

    def _operand(self, other: object) -> object:
        if type_of(other) is DICT_KEYS:  # Python would make a new set
            raise Undecided("updating a set in place with the keys of a dict is not modelled")
        return other

    def _become(self, other: _Members) -> Self:
        self.changes()
        self.members = other.members
        return self

    def __ior__(self, other: object) -> Self:
        return self._become(self | self._operand(other))

    def __iand__(self, other: object) -> Self:
        return self._become(self & self._operand(other))

    def __isub__(self, other: object) -> Self:
        return self._become(self - self._operand(other))

    def update(self, other: Iterable[object]) -> None:
        """As for a set. So are the methods below."""
        more = taken_for(self, lambda: members_of(other), other)
        self._become(Set(_union(self.members, more)))

    def add(self, key: object) -> None:
        self.update([key])

    def discard(self, key: object) -> None:
        self._become(Set(_combined(_difference, self, [key])))

    def remove(self, key: object) -> None:
        if key not in self:
            raise KeyError(key)
        self.discard(key)

    def clear(self) -> None:
        self._become(Set({}))


def set_of[K](members: list[Case[K]]) -> set[K]:
    """A set of those that are present, which must be distinct. In a proof, it is a model."""
    if now.run.is_symbolic:
        return cast("set[K]", Set({stored_key(key): present for present, key in members}))
    return {key for present, key in members if present}
