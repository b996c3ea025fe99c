"""Runs the builders: for a pre-state, for a loop, and to claim that they rebuild the real node.

Before a call, `build` computes each built field from the abstract node. After the call, `claim`
runs the builders again, and claims that each real field equals the result. This *rebuild* is why a
view needs no trust: if the code forgets to update a cached `last_term`, the two differ.

Equal contents are not enough. If two real fields share a list, and the builders make two, the next
call would be proved for another node than the real one. So most of this file compares which objects
are shared. It tells the builders' objects from the code's by their *birth*, a time on a logical
clock.
"""

import itertools
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import is_dataclass
from functools import partial

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.shapes import Shaped
from ionian.model_check.prove_code.shapes.constants import held_by, parts_in
from ionian.model_check.prove_code.values.choices import Case, cases_of, is_none, one_of, resolve
from ionian.model_check.prove_code.values.containers import Mutable
from ionian.model_check.prove_code.values.dicts import Dict
from ionian.model_check.prove_code.values.lists import Items
from ionian.model_check.prove_code.values.records import is_record, records_in
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Rebuilt, Undecided
from ionian.model_check.prove_code.values.terms import INDEX, KINDS, all_of, not_
from ionian.model_check.prove_code.views.comparison import Comparison, Pair
from ionian.model_check.prove_code.views.confinement import fields_read_by, run, shown
from ionian.model_check.prove_code.views.file import Function, Mark
from ionian.model_check.prove_code.views.placement import View, slot_at, value_at
from ionian.model_check.prove_code.views.renewal import Free, Renewal
from ionian.model_check.prove_code.views.viewed import AbstractNode, Viewed, viewed_of


def held_when(
    value: object, enters: Callable[[object], bool], when: bool = True
) -> Iterator[Case[object]]:
    """A value and all that it holds, each with the condition of the choices that lead to it."""
    for is_this, case in cases_of(value):
        if case is not None and type(case) not in KINDS:
            yield all_of(when, is_this), case
            for part in parts_in(case) if enters(case) else ():
                yield from held_when(part, enters, all_of(when, is_this))


def tick() -> int:
    """A time after the birth of all present objects, and no later than that of any new one."""
    if not now.is_symbolic:
        return 0
    now.run.writes.clock += 1
    return now.run.writes.clock


class Builders:
    """The builders' work on one path."""

    def __init__(self, view: View) -> None:
        self._view = view
        self.readings: list[range] = []
        """The times at which readers ran. The records that they make have no identity to keep."""
        self._began = 0
        self._unmet: set[int] = set()
        """What the stored fields own, until `_check_records` meets it."""
        self._stored: Collection[int] = ()
        """As of the last check: the holders, and the containers of the stored fields."""
        self.renewal = Renewal(self._own_parts)

    def _is_new(self, thing: object) -> bool:
        """Whether the view has made an object, so that the real node cannot hold that very one."""
        if id(thing) in self._stored or type(thing) in self._view.placements:
            return False
        if not now.is_symbolic:
            return True
        if isinstance(thing, Mutable):
            return thing.born >= self._began
        writes = now.run.writes
        born = writes.birth_of(thing) if writes.knows(thing) else -1
        is_read = self._is_a_value(thing) and any(born in times for times in self.readings)
        return born >= self._began or is_read

    def _is_a_value(self, thing: object) -> bool:
        """Whether nobody changes an object. It does not matter who else holds such a one."""
        cls = type(thing)
        # An error has its own `__setattr__` too, but `==` tells it from a copy.
        refuses_changes = is_dataclass(cls) and cls.__setattr__ is not object.__setattr__
        is_frozen = refuses_changes or isinstance(thing, tuple)
        is_a_container = isinstance(thing, Mutable) or is_python(cls.__module__)
        return not is_a_container and (is_frozen or cls in self._view.values)

    def _parts(self, value: object) -> list[object]:
        def enters(part: object) -> bool:
            return id(part) not in self._stored and type(part) not in self._view.placements

        return [part for _, part in held_when(value, enters) if enters(part)]

    def _own_parts(self, value: object) -> list[object]:
        def is_own(part: object) -> bool:
            if isinstance(part, Mutable):
                return not part.is_constant or id(part) in self.renewal.sealed
            return now.run.writes.knows(part) and not self._is_a_value(part)

        return list({id(part): part for part in self._parts(value) if is_own(part)}.values())

    def _any_value(self, builder: Function, node: AbstractNode, name: str) -> object:
        """A value for a pre-state. It leaves open what the rebuild does not compare."""
        value = run(builder, node)
        for part in filter(self._is_new, self._parts(value)) if now.is_symbolic else ():
            if type(part) is Dict:
                part.is_ordered = False
            elif self._is_a_value(part):
                now.run.writes.forget(part)  # a message may hold it, or another field
        if builder.mark is not Mark.CACHES:
            return value
        found = one_of(f"has {name}", None, value)
        return resolve(found) if isinstance(value, Mutable) else found

    def build(self, shaped: Shaped, prefix: str) -> None:
        """Set the built fields of a pre-state."""
        viewed = viewed_of(shaped.thing)
        self._began = tick()
        node = viewed.snapshot(shaped.table) if viewed.placement.builders else AbstractNode()
        for path, builder in viewed.placement.builders.items():
            value = self._any_value(builder, node, prefix + path)
            object.__setattr__(*slot_at(viewed.real, path), value)
        viewed.is_built = True

    def renew(self, shaped: Shaped, prefix: str, names: set[str]) -> Free:
        """For a loop: build the caches again, and the fields whose builders mention these names.

        Any other built field keeps its value, and no iteration may change it. So the choice needs
        no trust. Within the iteration for a node, only fields count that `claim` has covered.
        """
        viewed = viewed_of(shaped.thing)
        self._began = tick()
        free: Free = set()
        for path, builder in _due(viewed).items():
            is_a_cache = builder.mark is Mark.CACHES
            holder, name = slot_at(viewed.real, path)
            if builder.mentions & names or (is_a_cache and _must_be_renewed(getattr(holder, name))):
                value = self._any_value(builder, viewed.snapshot(shaped.table), prefix + path)
                self._forget_records_like(value)
                free |= self.renewal.renew(holder, name, value, not is_a_cache, builder.place)
                viewed.rebuilt[path] = tick()
                names.add(name)
        return free

    def _forget_records_like(self, value: object) -> None:
        """A built field gets new records. The real ones may be those that local names hold."""
        parts = self._parts(value)
        writes = now.run.writes
        parts += records_in([each.read(INDEX) for each in parts if isinstance(each, Items)])
        writes.forget_all({type(each) for each in parts if not writes.knows(each)})

    def claim(self, objects: Sequence[Shaped], owners: dict[int, str]) -> None:
        """Claim that each built field is what its builder makes. Its containers join `owners`."""
        self._stored = set(owners)
        self._began = tick()
        comparison = Comparison(self._is_new)
        paired = []
        foreign = set(owners)
        for shaped in objects:
            viewed = viewed_of(shaped.thing)
            due = _due(viewed)
            for path in viewed.placement.builders.keys() - due.keys():
                foreign |= {id(part) for part in self._parts(value_at(viewed.real, path))}
            node = viewed.snapshot(shaped.table) if due else AbstractNode()
            for path, builder in due.items():
                count = len(comparison.pairs)
                field = _compare(comparison, viewed, path, builder, node)
                since = viewed.rebuilt.get(path, 0)
                paired += [(field, since, pair) for pair in comparison.pairs[count:]]
        for field, since, pair in paired:
            if id(pair.real) in foreign or not self._may_be_held(pair.real, since):
                field.demand(not_(pair.when))
        for (_, _, a), (field, _, b) in itertools.combinations(paired, 2):
            if self._share_differently(a, b):
                field.demand(not_(all_of(a.when, b.when)))
        for field, _, pair in paired:
            if not self._is_a_value(pair.real):
                owners[id(pair.real)] = field.label
        self._unmet = set(self._stored)
        for shaped in objects:
            self._check_records(viewed_of(shaped.thing), owners)

    def _check_records(self, viewed: Viewed, owners: dict[int, str]) -> None:
        """Refuse a stored or computed field that shares a changeable object with another field.

        A shape makes a record of its own. It would miss the changes of one that it shares.
        """
        leaves = viewed.placement.leaves(viewed.real).items()
        stored = [(path, value) for path, value in leaves if path not in viewed.placement.builders]
        for name, value in [*stored, *viewed.computed.items()]:
            for part in held_by(value, stop_at=self._view.placements):
                if id(part) not in owners or type(part) in self._view.placements:
                    continue
                is_a_container = isinstance(part, Mutable) or is_python(type(part).__module__)
                owning_field = owners[id(part)].rpartition(".")[2]
                is_at_home = part is value and owning_field == name.rpartition(".")[2]
                is_copied = is_record(part) and not (is_at_home and self._is_first_owner(part))
                if is_copied or not (is_a_container or is_at_home):
                    reason = f"{owners[id(part)]} and {viewed.placement.name}.{name} are the same"
                    raise Undecided(f"{reason} object", "copy it")

    def _is_first_owner(self, counters: object) -> bool:
        """A dataclass of counters may be in one stored field. A list of any length forgets it."""
        is_first = id(counters) in self._unmet
        self._unmet.discard(id(counters))
        return is_first and (not now.is_symbolic or now.run.writes.knows(counters))

    def _may_be_held(self, real: object, since: int) -> bool:
        """Whether only this field can change an object. After a loop, no older local name may."""
        if not now.is_symbolic or self._is_a_value(real) or id(real) in self.renewal.sealed:
            return True
        writes = now.run.writes
        is_own = not real.is_constant if isinstance(real, Mutable) else writes.knows(real)
        return is_own and (id(real) in self.renewal.in_place or writes.birth_of(real) >= since)

    def _share_differently(self, a: Pair, b: Pair) -> bool:
        """Whether two places share an object in only one of the real and the built node.

        Two values that are built apart may be one: the code may not ask `is` of them.
        """
        if a.built is b.built:
            return a.real is not b.real
        return a.real is b.real and not self._is_a_value(a.real)


def _must_be_renewed(cache: object) -> bool:
    """Whether a loop must make a cache arbitrary: it may be empty, or it holds a container.

    Code may fill a cache before a loop, and rely on it within. Its lists may be handed out.
    """
    has_a_container = any(isinstance(part, Mutable) for _, part in held_when(cache, lambda _: True))
    return has_a_container or now.run.may_be(is_none(cache))


def _due(viewed: Viewed) -> dict[str, Function]:
    """The builders to run now: all, except within a loop's iteration for one node.

    An iteration for one node watches no further node, so it cannot claim much about all.

    It need not, either. It can change only the fields that its loop has built again.
    """
    builders = viewed.placement.builders
    if now.is_symbolic and now.path.loops.is_in_a_round:
        return {path: builders[path] for path in builders if path in viewed.rebuilt}
    return builders


class Compared:
    """A real field, and the value that the view has for it."""

    def __init__(
        self,
        label: str,
        place: str,
        real: object,
        expected: object,
        inputs: Callable[[], str] | None = None,
    ) -> None:
        """`inputs` describes the fields from which a builder has computed its value."""
        self._inputs = inputs
        self.label = label
        self._place = place
        self._real = real
        self._expected = expected

    def demand(self, goal: bool | Fact) -> None:
        """Claim a part of the equality of the two values.

        A replay only notes a failure. It continues, because the code may also break a rule.
        """
        current = now.run
        if not isinstance(current, Replay):
            sentence = f"{self.label} may differ from the value that the view gives it"
            current.claim(Rebuilt(sentence, place=self._place), goal)
        elif not goal and current.mismatch is None:
            real = shown(self._real)
            expected = shown(self._expected)
            but = f"the view gives {expected}"
            if real == expected:
                but = "it shares its objects with other fields than the view says"
            current.mismatch = Rebuilt(f"{self.label} is {real}, but {but}", place=self._place)
            if inputs := self._inputs:
                current.show("view", lambda: f"then builds {self.label} from {inputs()}")


def _compare(
    comparison: Comparison, viewed: Viewed, path: str, builder: Function, node: AbstractNode
) -> Compared:
    with _deferring_extremes():
        built = run(builder, node)
        real = value_at(viewed.real, path)
        inputs = partial(fields_read_by, builder, node)
        field = Compared(f"{viewed.placement.name}.{path}", builder.place, real, built, inputs)
        filled = [(when, case) for when, case in cases_of(real) if case is not None]
        cases = filled if builder.mark is Mark.CACHES else [(True, real)]
        for when, case in cases:
            for goal in comparison.goals(when, built, case):
                field.demand(goal)
    return field


@contextmanager
def _deferring_extremes() -> Iterator[None]:
    """Let a builder's `max` or `min` over the nodes list its candidates, and not pick one."""
    if not now.is_symbolic:
        yield
        return
    now.path.view.extremes = {}
    try:
        yield
    finally:
        now.path.view.extremes = None
