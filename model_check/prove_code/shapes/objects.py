"""Makes the objects of a pre-state, and checks that a call leaves such objects.

A *template* is an object as the real constructor has made it. A *table* gives each of its fields a
shape, or calls it a constant. `Objects.any` copies the template, and draws a new value for each
field with a shape. The next call is proved only for objects that `any` can make. Suppose that a
call ends with

    self._terms = self._commands = []

Both fields have their shapes. But `any` always draws two lists, so no path would see that appending
a term also appends a command. Therefore `Objects.check` demands all that `any` has built in:

| in a pre-state                        | so after a call                    | checked by         |
|---------------------------------------|------------------------------------|--------------------|
| an object has the fields of its table | no field is new or gone            | `compare_names`    |
| a value is drawn from its shape       | it fits that shape                 | `_check_variable`  |
| each drawn container is new           | no other field or global holds it  | `_check_owner`     |
| a constant is that of the template    | it is `alike`, and never changes   | `_check_constant`  |
| constants share as in the template    | `is` gives the same answers        | `_check_sharing`   |

By induction, each real object is then one of the pre-states. So a table needs no trust: a wrong
shape fails this check. That shows no bug in the code, so it raises Undecided, and refutes nothing.

The last two rows concern only objects that the code has made or moved. Those of `any` keep their
constants, because `values/writes.py` refuses each change of one.

Two kinds of field let a refactor pass without an edit of the tables:

- A field that no table lists is taken for a constant, or gets a `Guessed` shape (`completed` adds
  both). If a call breaks that guess, `ChangingField` asks for a new proof with a *second guess*.
- A `BUILT` field is computed from others by the *view*: the file that relates the code's fields to
  those of the clauses. `../views/` checks such a field.

Objects are looked up by `id`, since `==` and `hash` would run the code's own methods. Each of them
stays alive in `_Made` or in the node, so no id is reused. `now` is the path or replay in progress.
"""

from collections import Counter, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from types import NoneType
from typing import Any, NamedTuple

from ionian.model_check.prove_code.code.assignments import place_of_field
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.shapes.constants import Sharing, alike, held_by, parts_in
from ionian.model_check.prove_code.shapes.inference import (
    class_seen_in,
    completed,
    declared_in,
    is_known_to_change,
    known_to_change,
    label_of,
    listed_in,
)
from ionian.model_check.prove_code.shapes.kinds import (
    BUILT,
    CONSTANT,
    FLAG,
    NUMBER,
    ChangingField,
    Guessed,
    Misfit,
    Shape,
    Special,
    Table,
    UnknownField,
    compare_names,
)
from ionian.model_check.prove_code.shapes.monitoring import holds_counters
from ionian.model_check.prove_code.values.choices import Choice, cases_of, resolve, type_of
from ionian.model_check.prove_code.values.containers import (
    Mutable,
)
from ionian.model_check.prove_code.values.counts import Counts
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.lists import Items
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import INDEX, Opaque, Symbolic, Term, not_
from ionian.model_check.prove_code.values.writes import fields_of

_ignores_misfits = ContextVar("ignores misfits", default=False)
_PLAIN_CONTAINERS = (list, dict, set, deque)
_ANOTHER_FORM = (
    "give this field a reader and a builder in the view; "
    '"If a refactor forgets data" in proofs/code/README.md has an example'
)
type Owners = dict[int, str]
"""By the id of each object or container that may change: its owner, in the words of a report."""


class Changeable(NamedTuple):
    """What an iteration of a loop may change: a field of an object, or a container's content."""

    id: int
    field: str = ""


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
    """The objects of one run whose fields have shapes. The ids are those of the cluster."""

    def __init__(self, ids: Sequence[int] = ()) -> None:
        self._ids = ids
        self._made: dict[int, _Made] = {}
        self._replaced: dict[Changeable, int] = {}
        """The fields to which a loop has given a new container, each with its time of birth."""

    def any[T](self, template: T, table: Table, prefix: str = "", **given: object) -> T:
        """A copy of an object, with its constants, and with any values in the other fields."""
        constants = fields_of(template)
        table = completed(table, template, self._ids)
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

    def read_only[T](self, template: T, table: Table, **given: object) -> T:
        """An object of an unseen node. The code may read only its numbers and flags.

        In a cluster of any size, a path follows a few nodes, and only counts the *unseen* others.
        """
        made = object.__new__(type(template))
        for name in fields_of(template):
            is_scalar = table.get(name) in (NUMBER, FLAG)
            value = table[name].any(f"unseen.{name}") if is_scalar else Opaque()
            object.__setattr__(made, name, given.get(name, value))
        return made

    def has_made(self, thing: object) -> bool:
        """Whether an object is a result of `any`."""
        return id(thing) in self._made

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

        Returns what an iteration may then change, each as a `Changeable`.
        """
        thing = shaped.thing
        free = set[tuple[int, str]]()
        for name, shape in self.table_of(shaped).items():
            old = getattr(thing, name)
            if self.has_made(old) or holds_counters(shape):
                label = label_of(type(thing), name)
                now.path.loops.refusals[label] = partial(_replaced_helper, type(thing), name)
            if isinstance(shape, Special) or not (type(shape) is Guessed or name in names):
                continue
            if isinstance(old, Mutable) and is_changed_in_loops(thing, name):
                free.update(self._replace(thing, name, shape, prefix))
            else:
                free.update(_renew_all(thing, name, shape, prefix))
        return free

    def _replace(self, thing: object, name: str, shape: Shape, prefix: str) -> list[Changeable]:
        """Like `renew`, for a field to which an iteration may assign another container.

        A local name may hold the old one, and nobody knows whether the field still shares it. So
        each use of the old one is refused from now on. The field gets a container that nobody else
        has, and `check` demands that no iteration stores an older one.
        """
        old = getattr(thing, name)
        now.run.writes.clock += 1
        new = shape.any(prefix + name)
        if now.path.loops.runs_over(old) or not old.parts or len(containers_in(new)) != 1:
            return []
        _forget_records_like(new)
        for part in old.parts:
            setattr(old, part, Opaque())
        setattr(thing, name, new)
        field = Changeable(id(thing), name)
        self._replaced[field] = new.born
        return [field, Changeable(id(new))]

    def check(self, *objects: Shaped, built: Callable[[Owners], None] = lambda _: None) -> None:
        """Raise Undecided unless `any` could have made these objects. The node comes first.

        `built` checks the fields of a view, and adds their containers to the owners.
        """
        owners = {id(each.thing): f"a {type(each.thing).__name__}" for each in objects}
        holders = set(owners)
        for each in objects:
            table = self.table_of(each)
            compare_names(type(each.thing), fields_of(each.thing), table)
            for name, shape in table.items():
                if shape is not CONSTANT and shape is not BUILT:
                    self._check_variable(each, name, shape, owners, holders)
        built(owners)
        new = [each for each in objects if self._made_for(each) is None]
        constants = [(each, name) for each in new for name in self._constants_of(each)]
        for each, name in constants:
            self._check_constant(each, name, owners, is_a_start=new[0] is objects[0])
        if constants and now.is_symbolic:
            self._check_sharing(objects)

    def _constants_of(self, shaped: Shaped) -> list[str]:
        return [name for name, shape in self.table_of(shaped).items() if shape is CONSTANT]

    def _check_variable(
        self, shaped: Shaped, name: str, shape: Shape, owners: Owners, holders: Collection[int]
    ) -> None:
        thing = shaped.thing
        made = self._made_for(shaped)
        value = getattr(thing, name)
        # A record of counters changes in place, so it needs a single owner, like a container.
        owned = [value] if holds_counters(shape) else containers_in(value, holders)
        for part in owned:
            _check_owner(part, thing, name, owners)
        since = self._replaced.get(Changeable(id(thing), name))
        if since is not None and not (isinstance(value, Mutable) and value.born >= since):
            reason = f"{label_of(type(thing), name)} gets a container from before a loop"
            raise Undecided(reason, "copy it", place_of_field(type(thing), name))
        is_as_drawn = made and value is made.values[name] and not _may_have_changed(owned)
        if is_as_drawn or not _fails(shape.fits(value)):
            return
        if type(shape) is not Guessed:
            raise _misfit(thing, name)
        advice = "annotate the field with the type of all its values"
        misfit = _misfit(thing, name, advice)
        value = resolve(value)
        if class_seen_in(type(thing), name) or type(value) in (Opaque, NoneType):
            raise misfit
        raise self._with_a_second_guess(shaped, misfit, holds=type_of(value))

    def _check_constant(self, shaped: Shaped, name: str, owners: Owners, is_a_start: bool) -> None:
        value = getattr(shaped.thing, name)
        for part in held_by(value):
            if id(part) in owners:  # later calls would see that of the template
                reason = f"the constant `{name}` holds {owners[id(part)]}, which may change"
                raise Misfit(type(shaped.thing), name, reason)
        if _fails(alike(value, getattr(shaped.template, name))):
            misfit = _misfit(shaped.thing, name)
            raise misfit if is_a_start else self._with_a_second_guess(shaped, misfit)

    def _check_sharing(self, objects: Sequence[Shaped]) -> None:
        sharing = Sharing()
        for each in objects:
            like = each.thing if self._made_for(each) else each.template
            for name in self._constants_of(each):
                if not sharing.agrees(getattr(each.thing, name), getattr(like, name)):
                    reason = f"the constant `{name}` shares an object only in some nodes"
                    raise Misfit(type(each.thing), name, reason)

    def _with_a_second_guess(
        self, shaped: Shaped, misfit: Misfit, holds: type | None = None
    ) -> Misfit:
        """Ask for a new proof, if that could let a constant vary, or let a field hold this class.

        Functions and declared constants cannot vary. Either result leaves this proof open.
        """
        made = self._made.get(id(shaped.template))
        name = misfit.field
        template = made.template if made else shaped.template
        retry = ChangingField(misfit.cls, name, misfit.reason, misfit.advice)
        retry.label = label_of(type(template), name, holds)
        with known_to_change([retry.label]):
            shape = completed(shaped.table, template, self._ids)[name]
        if holds and (getattr(template, name) is not None or declared_in(misfit.cls, name)):
            return misfit  # the first value or the annotation has decided the class
        return misfit if shape is CONSTANT else retry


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
    """Check only the shapes of the fields that a table lists. Raises Undecided."""
    for name, shape in listed_in(table, thing).items():
        if _fails(shape.fits(getattr(thing, name))):
            raise _misfit(thing, name)


def is_changed_in_loops(thing: object, name: str) -> bool:
    """Whether an earlier proof has seen a loop assign to a field. If not, watch for that.

    Either answer is sound: a loop may assign only to a field whose value the proof forgets.
    """
    label = label_of(type(thing), name)
    if is_known_to_change(label):
        return True
    now.path.loops.refusals[label] = partial(_assigned_in_a_loop, type(thing), name)
    return False


def _assigned_in_a_loop(cls: type, name: str) -> Undecided:
    retry = ChangingField(cls, name, f"an unbounded loop changes a {label_of(cls, name)}")
    retry.label = label_of(cls, name)
    return retry


def _replaced_helper(cls: type, name: str) -> Undecided:
    reason = f"an unbounded loop replaces the object in {label_of(cls, name)}"
    return Undecided(reason, "keep that object, and reset its fields", place_of_field(cls, name))


def _renew_all(thing: object, name: str, shape: Shape, prefix: str) -> list[Changeable]:
    value = shape.any(prefix + name)
    if not holds_counters(shape):
        return renew(thing, name, value)
    counters = getattr(thing, name)
    return [each for field in fields_of(value).items() for each in renew(counters, *field)]


def renew(thing: object, name: str, value: object) -> list[Changeable]:
    """Give a field its value after any number of iterations. Returns what the next may change.

    A container gets its content in place, because a local name may hold it too. If that is
    impossible, the field keeps its value. That is sound, since then no iteration may change it.
    """
    old = resolve(getattr(thing, name)) if isinstance(value, Mutable) else getattr(thing, name)
    has_inner_containers = any(each is not value for each in containers_in(value))
    if has_inner_containers or (isinstance(old, Mutable) and type(old) is not type(value)):
        return []
    if now.path.loops.runs_over(old):
        return []
    _forget_records_like(value)
    if not isinstance(old, Mutable):
        setattr(thing, name, value)
        return [Changeable(id(thing), name)]
    for part in old.parts:
        setattr(old, part, getattr(value, part))
    return [Changeable(id(old))]


def _forget_records_like(value: object) -> None:
    """A renewed field has new records. The real ones may be those that local names hold."""
    items = [each.read(INDEX) for each in held_by(value) if isinstance(each, Items)]
    now.run.writes.forget_all({type(each) for each in held_by(value, *items)})


def _may_have_changed(owned: Sequence[object]) -> bool:
    return any(not isinstance(each, Mutable) or each.has_changed for each in owned)


def _fails(condition: bool) -> bool:
    """Whether a condition is false on this path.

    The last test forks, because the values that pass may still break a claim.
    """
    return condition is not True and now.run.may_be(not_(condition)) and not condition


def _misfit(thing: object, name: str, advice: str = "") -> Misfit:
    label = f"{type(thing).__name__}.{name}"
    now.run.show("holds", lambda: f"{label}={getattr(thing, name)!r}")
    return Misfit(type(thing), name, f"{label} may hold a value outside its shape", advice)


def _check_template(template: object, table: Table) -> None:
    """Raise UnknownField if even a new object does not fit its table.

    If a field has got another form, its old shape would give counterexamples to correct code.
    """
    if now.is_symbolic and now.path.search.has_a_real_path:
        return  # the first path alone would not do, because it may be impossible
    for name, shape in table.items():
        if shape.fits(getattr(template, name)) is False:
            reason = f"{type(template).__name__}.{name} begins with a value outside its shape"
            raise UnknownField(type(template), name, reason, _ANOTHER_FORM)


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


def _check_owner(value: object, thing: object, name: str, owners: Owners) -> None:
    label = f"{type(thing).__name__}.{name}"
    if id(value) in owners:
        reason = f"{owners[id(value)]} and {label} are the same object"
    elif now.is_symbolic and _is_a_constant(value):
        reason = f"{label} holds a container that belongs to others"
    else:
        owners[id(value)] = label
        return
    raise Undecided(reason, "copy it", place_of_field(type(thing), name))


def _is_a_constant(value: object) -> bool:
    return value.is_constant if isinstance(value, Mutable) else not now.run.writes.knows(value)
