"""Objects with any values of their shapes, and the check that a call leaves such objects."""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar

from ionian.model_check.symbolic.paths.replay import Replay
from ionian.model_check.symbolic.shapes.constants import Sharing, alike, held_by, parts_in
from ionian.model_check.symbolic.shapes.inference import completed, known_to_change, listed_in
from ionian.model_check.symbolic.shapes.kinds import (
    BUILT,
    CONSTANT,
    FLAG,
    NUMBER,
    ChangingField,
    Guessed,
    Misfit,
    Shape,
    Table,
    UnknownField,
    compare_names,
)
from ionian.model_check.symbolic.shapes.monitoring import holds_counters
from ionian.model_check.symbolic.values.choices import Choice, cases_of, resolve, type_of
from ionian.model_check.symbolic.values.containers import (
    Mutable,
)
from ionian.model_check.symbolic.values.counts import Counts
from ionian.model_check.symbolic.values.lists import Items
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.signals import Undecided
from ionian.model_check.symbolic.values.tables import entries_of
from ionian.model_check.symbolic.values.terms import INDEX, Opaque, Symbolic, Term, not_
from ionian.model_check.symbolic.values.writes import fields_of

T = TypeVar("T")

_ignores_misfits = ContextVar("ignores misfits", default=False)
_PLAIN_CONTAINERS = (list, dict, set, deque)


class Shaped(NamedTuple):
    """An object, the shapes of its fields, and an object that has the right constants.

    `Objects.check` compares the constants too: `State.__init__` must give a restarted node the same
    `_peers` as the calls were proved with.
    """

    thing: object
    table: Table
    template: object


@dataclass(frozen=True)
class _Made:
    """An object that `Objects.any` has made, with its first values.

    `check` skips the fields that still hold them, which saves most of its queries.
    """

    thing: object
    table: Table
    template: object
    values: dict[str, object]


class Objects:
    """The objects of one run whose fields have shapes. The ids are those of the cluster.

    `any` gives each field its own value, so `_terms` and `_commands` are always two lists. `check`
    demands the same after the call. Without it, a call could make them one list, or store a value
    of another type, and the next call's proof would not cover that state.
    """

    def __init__(self, ids: Sequence[int] = ()) -> None:
        self._ids = ids
        self._made: dict[int, _Made] = {}

    def any(self, template: T, table: Table, prefix: str = "", **given: object) -> T:
        """A copy of an object, with its constants, and with any values in the other fields."""
        constants, table = fields_of(template), completed(table, template, self._ids)
        compare_names(type(template), constants, [*table, *given])
        _check_template(template, table)
        made = object.__new__(type(template))
        free = [name for name, shape in table.items() if shape is not CONSTANT]
        values = {name: table[name].any(prefix + name) for name in free if name not in given}
        values |= given
        for name, value in (constants | values).items():
            object.__setattr__(made, name, value)
        if isinstance(now.run, Replay):
            now.run.starts_anew &= all(value == constants[name] for name, value in values.items())
        else:
            now.run.writes.allow(made, None if _ignores_misfits.get() else set(free))
        now.run.note_built(made)
        self._made[id(made)] = _Made(made, table, template, values)
        return made

    def read_only(self, template: T, table: Table, **given: object) -> T:
        """An object of an unseen node. The code may read only its numbers and flags."""
        made = object.__new__(type(template))
        for name in fields_of(template):
            is_scalar = table.get(name) in (NUMBER, FLAG)
            value = table[name].any(f"unseen.{name}") if is_scalar else Opaque()
            object.__setattr__(made, name, given.get(name, value))
        return made

    def drawn_from(self, thing: object) -> Table:
        """The shapes with which `any` has made an object."""
        return self._made[id(thing)].table

    def spell(self, thing: object, words: str) -> None:
        """Say how a clause reads an object that `any` has made."""
        for name, value in self._made[id(thing)].values.items():
            if isinstance(value, Term):
                now.path.for_report.spellings[value.key] = f"{words}.{name}"

    def _made_for(self, shaped: Shaped) -> _Made | None:
        """None for an object that the code has made, or has moved to the place of another."""
        made = self._made.get(id(shaped.thing))
        if made and (shaped.template is made.thing or shaped.template is made.template):
            return made
        return None

    def table_of(self, shaped: Shaped) -> Table:
        """The shapes of all fields, including those that its table does not list."""
        made = self._made_for(shaped) or self._made.get(id(shaped.template))
        return made.table if made else completed(shaped.table, shaped.template, self._ids)

    def forget(
        self, shaped: Shaped, prefix: str, names: Sequence[str] = ()
    ) -> set[tuple[int, str]]:
        """For a loop: give any values to these fields, and to those that no table lists.

        Returns what an iteration may then change: the id of each object, with the name of its
        field.
        """
        return {
            free
            for name, shape in self.table_of(shaped).items()
            if type(shape) is Guessed or (name in names and shape is not CONSTANT)
            for free in _renew_all(shaped.thing, name, shape, prefix)
        }

    def check(
        self, *objects: Shaped, built: Callable[[dict[int, str]], None] = lambda _: None
    ) -> None:
        """Check that each field has its shape, and that no two fields share a container.

        A shape is not a rule of the protocol. So a mismatch refutes nothing; it raises Undecided.
        `built` checks the fields of a view. It gets the owner of each container, and adds its own.
        """
        owners = {id(each.thing): f"a {type(each.thing).__name__}" for each in objects}
        holders = set(owners)
        constants = []
        for each in objects:
            thing, table = each.thing, self.table_of(each)
            made = self._made_for(each)
            compare_names(type(thing), fields_of(thing), table)
            for name, shape in table.items():
                value = getattr(thing, name)
                if shape is BUILT:
                    continue
                if shape is not CONSTANT:
                    owned = [value] if holds_counters(shape) else containers_in(value, holders)
                    for part in owned:
                        _check_owner(part, f"{type(thing).__name__}.{name}", owners)
                    if made is None or value is not made.values[name] or _may_have_changed(owned):
                        _demand(thing, name, shape.fits(value))
                elif made is None:
                    constants.append((each, name))
        built(owners)
        for each, name in constants:
            value = getattr(each.thing, name)
            for part in held_by(value):
                if id(part) in owners:  # later calls would see that of the template
                    reason = f"the constant `{name}` holds {owners[id(part)]}, which may change"
                    raise Misfit(type(each.thing), name, reason)
            try:
                _demand(each.thing, name, alike(value, getattr(each.template, name)))
            except Misfit as misfit:
                is_a_start = self._made_for(objects[0]) is None
                if is_a_start or not self._could_have_a_shape(each, name):
                    raise
                raise ChangingField(misfit.cls, name, misfit.reason) from None
        if constants and now.is_symbolic:
            self._check_sharing(objects)

    def _check_sharing(self, objects: Sequence[Shaped]) -> None:
        sharing = Sharing()
        for each in objects:
            like = each.thing if self._made_for(each) else each.template
            for name in [n for n, shape in self.table_of(each).items() if shape is CONSTANT]:
                if not sharing.agrees(getattr(each.thing, name), getattr(like, name)):
                    reason = f"the constant `{name}` shares an object only in some nodes"
                    raise Misfit(type(each.thing), name, reason)

    def _could_have_a_shape(self, shaped: Shaped, name: str) -> bool:
        """A function has none, and neither has a field that the table declares as a constant."""
        made = self._made.get(id(shaped.template))
        template = made.template if made else shaped.template
        with known_to_change([f"{type(template).__name__}.{name}"]):
            return completed(shaped.table, template, self._ids)[name] is not CONSTANT


@contextmanager
def misfits_ignored() -> Iterator[None]:
    """For a search for bugs, which proves nothing: let each path pass the check of shapes."""
    token = _ignores_misfits.set(True)
    try:
        yield
    finally:
        _ignores_misfits.reset(token)


def checking_shapes() -> AbstractContextManager[None]:
    """Encloses a check that a call has left a pre-state, if claims follow that check."""
    return suppress(Undecided) if _ignores_misfits.get() else nullcontext()


def check_listed(thing: object, table: Table) -> None:
    """For an object of a real run: check the fields that a table lists. Raises Undecided."""
    for name, shape in listed_in(table, thing).items():
        _demand(thing, name, shape.fits(getattr(thing, name)))


def _renew_all(thing: object, name: str, shape: Shape, prefix: str) -> list[tuple[int, str]]:
    value = shape.any(prefix + name)
    if not holds_counters(shape):
        return [renew(thing, name, value)]
    return [renew(getattr(thing, name), *field) for field in fields_of(value).items()]


def renew(thing: object, name: str, value: object) -> tuple[int, str]:
    """A container stays the same object, because a local name may hold it."""
    old = resolve(getattr(thing, name)) if isinstance(value, Mutable) else getattr(thing, name)
    has_inner_containers = any(each is not value for each in containers_in(value))
    if has_inner_containers or (isinstance(old, Mutable) and type(old) is not type(value)):
        return id(None), ""  # it stays as it is, and no iteration may change it
    _forget_records_like(value)
    if not isinstance(old, Mutable):
        setattr(thing, name, value)
        return id(thing), name
    for part in old.parts:
        setattr(old, part, getattr(value, part))
    return id(old), ""


def _forget_records_like(value: object) -> None:
    """A renewed field has new records. The real ones may be those that local names hold."""
    items = [each.read(INDEX) for each in held_by(value) if isinstance(each, Items)]
    now.run.writes.forget_all({type(each) for each in held_by(value, *items)})


def _may_have_changed(owned: Sequence[object]) -> bool:
    return any(not isinstance(each, Mutable) or each.has_changed for each in owned)


def _demand(thing: object, name: str, fits: bool) -> None:
    # The last test forks: the values that fit may still break a claim.
    if fits is not True and now.run.may_be(not_(fits)) and not fits:
        label = f"{type(thing).__name__}.{name}"
        now.run.show("holds", lambda: f"{label}={getattr(thing, name)!r}")
        raise Misfit(type(thing), name, f"{label} may hold a value outside its shape")


def _check_template(template: object, table: Table) -> None:
    """If a field has got another form, its old shape would give counterexamples to correct code."""
    if now.is_symbolic and now.path.search.has_a_real_path:
        return  # the first path alone would not do, because it may be impossible
    for name, shape in table.items():
        if shape.fits(getattr(template, name)) is False:
            reason = f"{type(template).__name__}.{name} begins with a value outside its shape"
            raise UnknownField(type(template), name, reason)


def containers_in(value: Any, holders: Collection[int] = ()) -> list[object]:
    """What a later call may change through a field. Each shape makes these afresh.

    The `holders`, given by their ids, are checked by themselves.
    """
    if type(value) is Choice:  # only one case is real, so two may have the same container
        found: list[object] = []
        for _, case in cases_of(value):
            earlier = Counter(map(id, found))
            for each in containers_in(case, holders):
                earlier[id(each)] -= 1
                if earlier[id(each)] < 0:  # a case that has it twice must still show that
                    found.append(each)
        return found
    is_a_container = isinstance(value, (Mutable, *_PLAIN_CONTAINERS))
    parts: Iterable[object] = ()
    if is_a_container and type_of(value) is dict and not isinstance(value, Counts):
        parts = [item for _, (there, item) in entries_of(value) if there is not False]
    elif not (is_a_container or isinstance(value, Symbolic) or id(value) in holders):
        parts = parts_in(value)
        holders = {*holders, id(value)}  # it may lead back to itself
    inner = [each for part in parts for each in containers_in(part, holders)]
    return [value, *inner] if is_a_container else inner


def _check_owner(value: object, label: str, owners: dict[int, str]) -> None:
    if id(value) in owners:
        raise Undecided(f"{owners[id(value)]} and {label} are the same object", "copy it")
    owners[id(value)] = label
    if not now.is_symbolic:
        return
    if value.is_constant if isinstance(value, Mutable) else not now.run.writes.knows(value):
        raise Undecided(f"{label} holds a container that belongs to others", "copy it")
