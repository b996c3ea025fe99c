"""The objects of one run as the trusted files see them: makes them, reads them and checks them.

Each method takes an abstract object as a `Shaped`, with the shapes of its abstract fields and a
real template. `holders.py` deals with the stored fields, `rebuild.py` with the built ones, and this
file with those that the view reads.

This is the interface that obligations use. It follows the argument in `__init__.py`: `any` and
`build` make the node of step 1. After the call, `read` and `check` are step 2. `forget` and
`rebuild` do the same as the first two for an arbitrary iteration of a loop.
"""

from collections import deque
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.paths.replay import Replay
from ionian.model_check.prove_code.paths.universals import Universal
from ionian.model_check.prove_code.shapes.constants import held_by
from ionian.model_check.prove_code.shapes.helper_loops import frame_of_a_helper
from ionian.model_check.prove_code.shapes.kinds import (
    GIVEN,
    Guessed,
    Misfit,
    Shape,
    Special,
    Table,
)
from ionian.model_check.prove_code.shapes.objects import (
    Shaped,
    check_listed,
    checking_shapes,
    containers_in,
    is_changed_in_loops,
)
from ionian.model_check.prove_code.values.choices import Case, cases_of, truth, type_of
from ionian.model_check.prove_code.values.containers import Mutable, OfAllNodes
from ionian.model_check.prove_code.values.lists import Deque, List
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import not_
from ionian.model_check.prove_code.views.abstract import Use
from ionian.model_check.prove_code.views.comparison import Comparison
from ionian.model_check.prove_code.views.confinement import (
    FOR_EVERY_STATE,
    confined,
    run,
    show_input,
    shown,
)
from ionian.model_check.prove_code.views.holders import Holders
from ionian.model_check.prove_code.views.placement import (
    Placement,
    current_view,
    value_at,
    within,
)
from ionian.model_check.prove_code.views.plain import copy_of
from ionian.model_check.prove_code.views.rebuild import Builders, Compared, held_when, tick
from ionian.model_check.prove_code.views.renewal import Free
from ionian.model_check.prove_code.views.viewed import Viewed, copied, viewed_of


class Viewer:
    """For the view in use. A pre-state takes these steps: `any`, the invariant, and then `build`.

    Args:
        ids: The ids of the cluster, for inferred shapes.
        kept: The names of fields without a declared shape that a loop must keep.
    """

    def __init__(self, ids: Sequence[int], kept: Collection[str] = ()) -> None:
        self._view = current_view()
        self._ids = ids
        self._holders = Holders(ids, kept)
        self._objects = self._holders.objects
        self._builders = Builders(self._view)
        self._viewed: dict[int, Viewed] = {}
        self._renewed: set[str] = set()
        self.message: object = None
        """The message of this call, which a reader may ask for."""
        self.has_readers = any(each.readers or each.properties for each in self._view.all)

    def _placement(self, real: object) -> Placement:
        if type(real) not in self._view.placements:
            raise Misfit(type(real), "", f"the proof expects no {type_of(real).__name__} here")
        return self._view.placements[type(real)]

    def of(self, real: object) -> Any:
        """The abstract object for a real one. If the code has made it, `read` must follow."""
        if id(real) not in self._viewed:
            self._viewed[id(real)] = Viewed(real, self._placement(real))
        return self._viewed[id(real)].abstract

    def only_stores(self, abstract: object) -> bool:
        """Whether the view neither computes, builds nor shares a field of this object."""
        own = viewed_of(abstract).placement
        return not (own.readers or own.properties or own.builders or own.shared)

    # --- Before a call

    def any(
        self,
        template: object,
        table: Table,
        prefix: str = "",
        instead: Mapping[int, object] | None = None,
        given: Mapping[str, object] | None = None,
    ) -> Any:
        """An abstract object with any values, except for the `given` ones.

        It has the constants of a template. `instead` replaces some of them, by their ids.
        """
        placement = self._placement(template)
        given = given or {}
        instead = instead or {}
        real = self._holders.any(placement, template, table, prefix, instead, given)
        viewed = viewed_of(self.of(real))
        viewed.is_built = not placement.builders
        for name, shape in viewed.computed_shapes(table, self._ids).items():
            viewed.computed[name] = given[name] if name in given else shape.any(prefix + name)
        if viewed.computed and isinstance(now.run, Replay):
            now.run.starts_anew = False
        return viewed.abstract

    def read_only(self, template: object, table: Table, **given: object) -> Any:
        """A real object of an unseen node. The code may read only its numbers and flags."""
        return self._holders.read_only(self._placement(template), template, table, given)

    def spell(self, abstract: object, words: str) -> None:
        """Say how a clause reads an object that `any` has made."""
        viewed = viewed_of(abstract)
        for holder in viewed.placement.holders:
            self._objects.spell(value_at(viewed.real, holder), f"{words}.{holder}".rstrip("."))

    def drawn_from(self, holder: object) -> Table:
        """The shapes with which `any` has made a real object, or one that it owns."""
        return self._objects.drawn_from(holder)

    def build(self, objects: Mapping[str, Shaped]) -> None:
        """Complete a pre-state, given by the prefixes of its inputs. The node comes first."""
        for prefix, shaped in reversed([*objects.items()]):
            self._builders.build(shaped, prefix)
            viewed = viewed_of(shaped.thing)
            if any(reader.parameters > 1 for reader in viewed.placement.readers.values()):
                viewed.before = viewed.snapshot(shaped.table, copies_all=True)

    # --- After a call, or between iterations

    def read(self, shaped: Shaped) -> None:
        """Give the computed fields of an object the values that the view reads now.

        The iteration for one node sees too few nodes to compare the old value with the new. There,
        a field that the loop has not renewed just keeps its value.
        """
        viewed = viewed_of(shaped.thing)
        began = tick()
        is_in_a_round = now.is_symbolic and now.path.loops.is_in_a_round
        for name, shape in viewed.computed_shapes(shaped.table, self._ids).items():
            is_known = name in viewed.computed
            if is_in_a_round and is_known and name not in viewed.renewed:
                continue
            value = self._computed(viewed, name, shape, began)
            is_in_a_loop = now.is_symbolic and now.run.writes.fence > 0
            if is_in_a_loop and is_known and _may_differ(viewed.computed[name], value):
                now.run.writes.field(viewed, name)
            viewed.computed[name] = value
        self._builders.readings.append(range(began, tick()))

    def _computed(self, viewed: Viewed, name: str, shape: Shape, began: int) -> object:
        """Run the reader or the property of a field. Raises Undecided if it leaves its shape."""
        placement = viewed.placement
        reader = placement.readers.get(name)
        place = reader.place if reader else ""
        label = f"{placement.name}.{name}"
        if reader is None:
            value = confined(partial(value_at, viewed.real, name), place)
        else:
            value = run(reader, viewed.real, viewed.before, self.message)
        is_a_deque = type(value) in (Deque, deque)
        value = _as_list(value) if is_a_deque else copied(value)
        if isinstance(shape, Special):  # the clauses check the items of such a dict
            fits = shape is GIVEN and type_of(value) is dict
        else:
            older = [x for x in held_by(value) if isinstance(x, Mutable) and x.born < began]
            fits = not older and shape.fits(value)
        if fits is not True and now.run.may_be(not_(fits)) and not fits:
            if reader:
                show_input(reader, viewed.real)
            now.run.show("reads", partial(shown, value))
            reason = f"the view reads a {label} outside its shape in fields.py"
            raise Undecided(reason, FOR_EVERY_STATE, place)
        return shape.trimmed(value, f"unused {name}") if now.is_symbolic else value

    def check(self, *objects: Shaped) -> None:
        """Check the shapes, and claim the rebuild. The objects are then a pre-state again."""
        with checking_shapes():
            self._holders.check(objects, built=partial(self._builders.claim, objects))
            for shaped in objects:
                _check_public_fields(viewed_of(shaped.thing))

    def check_real(self, real: object, table: Table) -> Any:
        """For a monitor: the abstract object for a copy of a real one, after the same checks."""
        shaped = Shaped(self.of(copy_of(real, self._view.package)), table, real)
        self.read(shaped)
        check_listed(shaped.thing, self._placement(real).with_unread(table))
        self._builders.claim([shaped], {})
        return shaped.thing

    # --- Loops

    def frame_of_a_helper(self, names: Mapping[str, object]) -> Frame | None:
        """The frame for a loop with these local names, if it stays within a helper object."""
        return frame_of_a_helper(self._objects, names)

    def forget(self, shaped: Shaped, prefix: str, names: Collection[str] = ()) -> Free:
        """Give any values to these abstract fields, and to the private and the unlisted ones.

        Returns what an iteration may then change. `rebuild` must follow.
        """
        viewed = viewed_of(shaped.thing)
        placement = viewed.placement
        free = set[tuple[int, str]]()
        paths = {placement.path_of(name) for name in names if not placement.is_computed(name)}
        unread = {placement.path_of(name) for name, each in placement.unread.items() if each.shape}
        for holder, each in self._holders.of(shaped).items():
            table = self._objects.table_of(each)
            own = [name for name in table if within(holder, name) in paths]
            # A counterexample often needs a timer's value. So these stay unless a loop needs them.
            others = [name for name in table if within(holder, name) in unread and name not in own]
            own += [name for name in others if is_changed_in_loops(each.thing, name)]
            free |= self._objects.forget(each, prefix + within(holder, ""), own)
            self._renewed |= {*own, *[n for n, shape in table.items() if type(shape) is Guessed]}
        for name, shape in viewed.computed_shapes(shaped.table, self._ids).items():
            is_private = name not in placement.fields
            if name in names or (is_private and not isinstance(viewed.computed[name], OfAllNodes)):
                viewed.computed[name] = shape.any(prefix + name)
                viewed.renewed.add(name)
                free.add((id(viewed), name))
        self._renewed |= {name.rpartition(".")[2] for name in (*names, *viewed.renewed)}
        return free

    def rebuild(self, objects: Mapping[str, Shaped]) -> Free:
        """After `forget` and the loop's hypothesis: build what depends on the new values."""
        names = self._renewed
        self._renewed = set()
        renew = self._builders.renew
        return {
            x for prefix, each in reversed([*objects.items()]) for x in renew(each, prefix, names)
        }

    # --- Lists that others may hold

    @property
    def sealed_lists(self) -> list[Any]:
        """Lists in built fields after a loop. Any iteration may have handed them out."""
        return [each for each in self._builders.renewal.sealed.values() if type(each) is List]

    def shared_lists(self, *objects: Shaped) -> Iterator[Case[Any]]:
        """The lists that the view declares as shared, each with its condition."""
        for viewed in [viewed_of(each.thing) for each in objects]:
            for path, line in viewed.placement.shared.items():
                when = truth(value_at(viewed.real, line.value)) if line.value else True
                # A container may lack an item that a path has, so only objects are entered.
                parts = held_when(value_at(viewed.real, path), self._is_a_plain_object, when)
                yield from [(c, part) for c, part in parts if type(part) in (List, list)]

    def held_lists(self, *objects: Shaped) -> Iterator[Case[object]]:
        """At least the lists in the fields, each with its condition."""
        for viewed in [viewed_of(each.thing) for each in objects]:
            for path, value in viewed.placement.leaves(viewed.real).items():
                yield from self._lists_in(value, is_built=path in viewed.placement.builders)

    def fields_that_hold(self, values: object, *objects: Shaped) -> list[str]:
        """The fields that may hold a list, as a view names them.

        The first is the best one to declare as shared: an undeclared one, and if possible a built
        one, since such a cache holds the list only at times.
        """
        ranks: dict[str, tuple[bool, bool]] = {}
        for viewed in [viewed_of(each.thing) for each in objects]:
            for path, value in viewed.placement.leaves(viewed.real).items():
                is_built = path in viewed.placement.builders
                if any(each is values for _, each in self._lists_in(value, is_built=is_built)):
                    is_declared = path in viewed.placement.shared
                    ranks[f"{viewed.placement.name}.{path}"] = is_declared, not is_built
        return sorted(ranks, key=ranks.__getitem__)

    def _lists_in(self, value: object, *, is_built: bool) -> Iterator[Case[object]]:
        if is_built:
            yield from held_when(value, lambda x: type(x) not in self._view.placements)
        else:
            for when, case in cases_of(value):
                yield from ((when, each) for each in containers_in(case))

    def _is_a_plain_object(self, part: object) -> bool:
        is_a_container = isinstance(part, Mutable | list | dict)
        return not is_a_container and type(part) not in self._view.placements


def _as_list(values: Any) -> object:
    return List(values.content) if type(values) is Deque else list(values)


def _may_differ(old: object, new: object) -> bool:
    goals = Comparison(lambda _: True).goals(True, old, new)
    formulas = [goal.formula if isinstance(goal, Universal) else goal for goal in goals]
    return any(each is not True and now.run.may_be(not_(each)) for each in formulas)


def _check_public_fields(viewed: Viewed) -> None:
    """A caller must read what the clauses read."""
    placement = viewed.placement
    real = viewed.real
    assert viewed.is_built, "each pre-state is built before its call"
    for name in [*placement.paths, *placement.properties, *placement.readers]:
        if name in placement.fields and placement.fields[name].use is Use.PUBLIC:
            public = confined(partial(value_at, real, name), "")
            value = viewed.get(name)
            field = Compared(f"{placement.name}.{name}", "", public, value)
            for goal in Comparison(lambda _: True).goals(True, value, public):
                field.demand(goal)
