"""The objects that a node owns: makes them for a pre-state, and checks them after a call.

A *holder* is the node itself, or an object whose fields count as the node's own, such as its `log`.
A *template* is a node as the real constructor has made it. A pre-state copies each holder of the
template. The copy has the same class and the same constants, and any values in its other fields.

So the pre-states cover a real node only as long as its holders are like those of the template.
A call cannot assign to a constant (`values/writes.py`). But it can replace a whole holder:

    def __init__(self, config):
        self._tally = Tally(config.is_phase_2_quorum)

    def _phase_1a(self):
        self._tally = Tally(self.config.is_phase_1_quorum)  # a mistake

Each pre-state has the first kind of tally, so no path would ever count votes with the second.
Therefore `check` demands all that `any` has built in, of whichever object is at each path now:

| a pre-state has                          | so after a call                                  |
|------------------------------------------|--------------------------------------------------|
| the template's class at each path        | the class is the same, and no subclass           |
| a new object at each path                | no other path and no global has that object      |
| the template's links                     | each link leads to its holder                    |
| the template's constants                 | a new or moved holder has equal ones             |
| values of the shapes for that path       | each field has its shape, and its own containers |

By induction, each real node is then a pre-state. `shapes/objects.py` checks the last two rows.
What a holder is compared with must be fixed before the call. If it were looked up in the node
afterwards, a new holder would be compared with itself.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import NamedTuple

from ionian.model_check.prove_code.shapes.inference import with_inferred
from ionian.model_check.prove_code.shapes.kinds import BUILT, Misfit, Table
from ionian.model_check.prove_code.shapes.objects import Objects, Shaped
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.placement import Placement, slot_at, value_at, within
from ionian.model_check.prove_code.views.viewed import Viewed, viewed_of


class _Expected(NamedTuple):
    """What belongs at one path."""

    template: object
    """It has the right class and the right constants."""
    table: Table


class Holders:
    """The holders of one run.

    Args:
        ids: The ids of the cluster, for inferred shapes.
        kept: The names of fields without a declared shape that a loop must keep.
    """

    def __init__(self, ids: Sequence[int], kept: Collection[str]) -> None:
        self._ids = ids
        self._kept = kept
        self.objects = Objects(ids)
        self._before_the_call: dict[int, dict[str, _Expected]] = {}
        """By the id of each result of `any`: its first holders, by their paths."""

    def _expected(
        self, placement: Placement, template: object, table: Table
    ) -> dict[str, _Expected]:
        """By path, each after its owner. No call changes a template, unless it is a pre-state."""
        if id(template) in self._before_the_call:
            return self._before_the_call[id(template)]
        found = {}
        for path, own in placement.tables(table).items():
            holder = value_at(template, path)
            shapes = with_inferred(own, holder, self._kept, self._ids) if self._kept else own
            found[path] = _Expected(holder, shapes)
        return found

    # --- Before a call

    def any(
        self,
        placement: Placement,
        template: object,
        table: Table,
        prefix: str,
        instead: Mapping[int, object],
        given: Mapping[str, object],
    ) -> object:
        """The real object for `Viewer.any`. Its built fields still have the template's values."""
        expected = self._expected(placement, template, table)
        values = _by_path(placement, given)
        for path, (first, own) in reversed(expected.items()):
            fields = _in_holder(values, path)
            for name, value in fields_of(first).items():
                is_set_later = own.get(name) is BUILT or within(path, name) in placement.links
                if name not in fields and (is_set_later or id(value) in instead):
                    fields[name] = instead.get(id(value), value)
            values[path] = self.objects.any(first, own, prefix + within(path, ""), **fields)
        real = values[""]
        for link, path in placement.links.items():
            object.__setattr__(*slot_at(real, link), values[path])
        made = {path: _Expected(values[path], each.table) for path, each in expected.items()}
        self._before_the_call[id(real)] = made
        return real

    def read_only(
        self, placement: Placement, template: object, table: Table, given: Mapping[str, object]
    ) -> object:
        """The real object for `Viewer.read_only`."""
        values = _by_path(placement, given)
        for path, (first, own) in reversed(self._expected(placement, template, table).items()):
            values[path] = self.objects.read_only(first, own, **_in_holder(values, path))
        return values[""]

    # --- After a call, or between iterations

    def of(self, shaped: Shaped) -> dict[str, Shaped]:
        """By path: each present holder of an abstract object, with what belongs there.

        Raises Undecided if one has another class, in which the further paths would mean nothing.
        """
        viewed = viewed_of(shaped.thing)
        _check_class(viewed.real, shaped.template)
        found = {}
        for path, each in self._expected(viewed.placement, shaped.template, shaped.table).items():
            holder = value_at(viewed.real, path)
            _check_class(holder, each.template)
            found[path] = Shaped(holder, each.table, each.template)
        return found

    def check(self, objects: Sequence[Shaped], built: Callable[[dict[int, str]], None]) -> None:
        """Raise Undecided unless `any` could have made these. `built` is as in `Objects.check`."""
        holders = [holder for shaped in objects for holder in self.of(shaped).values()]
        _check_ownership([each.thing for each in holders])
        for shaped in objects:
            _check_links(viewed_of(shaped.thing))
        self.objects.check(*holders, built=built)
        # The rebuild may have found one in a list, where a pre-state has only copies.
        _check_ownership([each.thing for each in holders])


def _check_class(holder: object, template: object) -> None:
    cls = type(template)
    if type(holder) is not cls:
        raise Misfit(cls, "", f"a {cls.__name__} is replaced by a value of another class")


def _check_ownership(holders: Sequence[object]) -> None:
    for position, holder in enumerate(holders):
        is_at_two_paths = any(holder is other for other in holders[:position])
        is_a_constant = now.is_symbolic and not now.run.writes.knows(holder)
        if is_at_two_paths or is_a_constant:
            reason = f"the node holds a {type(holder).__name__} that others hold too"
            raise Undecided(reason, "copy it")


def _check_links(viewed: Viewed) -> None:
    placement = viewed.placement
    real = viewed.real
    for link, path in placement.links.items():
        if value_at(real, link) is not value_at(real, path):
            raise Misfit(type(real), link, f"{placement.name}.{link} leads to another object now")


def _by_path(placement: Placement, fields: Mapping[str, object]) -> dict[str, object]:
    """The values of those abstract fields that are stored."""
    stored = [name for name in fields if not placement.is_computed(name)]
    return {placement.path_of(name): fields[name] for name in stored}


def _in_holder(values: Mapping[str, object], holder: str) -> dict[str, object]:
    """The values at the paths of one holder, by their names there."""
    split = [(path.rpartition("."), value) for path, value in values.items()]
    return {name: value for (owner, _, name), value in split if owner == holder}
