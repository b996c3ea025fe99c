"""Decides whether a real object is among those from which the obligations start.

The proof's own `PreState` is built in a replay, with the real node's ids and options as its inputs.
Each of its objects remembers the shapes from which its fields were drawn. The real object must have
the same class and the same fields: within the shape where the pre-state has an arbitrary value, and
equal to the pre-state's everywhere else. `Viewer.check`, which ends each path, takes no part.
"""

from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, is_dataclass
from enum import Enum
from typing import Any

from ionian.model_check.prove_code.paths.replay import Inputs, Replay, Scalar
from ionian.model_check.prove_code.shapes import CONSTANT, Shape, Shaped, Table
from ionian.model_check.prove_code.shapes.ids import size_input
from ionian.model_check.prove_code.shapes.kinds import Special
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import PathEnd
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.abstract import real_of
from ionian.model_check.prove_code.views.confinement import run, shown
from ionian.model_check.prove_code.views.file import Mark
from ionian.model_check.prove_code.views.placement import current_view, value_at
from ionian.model_check.prove_code.views.viewed import Viewed, viewed_of
from ionian.model_check.prove_code.views.viewer import Viewer
from ionian.proofs.code.real_runs.constants import SCALARS, Constants, Mismatch, other_class

_CONTAINERS = (list, dict, set, deque)


def inputs_of_ids(role: str, ids: tuple[int, ...]) -> dict[str, Scalar]:
    """The inputs with which `any_ids` returns these."""
    named = {f"id of {role} {place}": n for place, n in enumerate(ids, 1)}
    return {size_input(role): len(ids), **named}


@contextmanager
def built_from(inputs: Inputs) -> Iterator[None]:
    """The context in which a pre-state gets these inputs. Raises Mismatch if it refuses them."""
    try:
        with running(Replay(inputs)):
            yield
    except PathEnd:
        raise Mismatch("Config", "accepts ids or options that no pre-state has") from None


def check_shape(path: str, value: object, shape: Shape) -> None:
    """Raise Mismatch unless a value has a shape."""
    if not shape.fits(value):
        raise Mismatch(path, f"is {shown(value)}, which is outside its shape")


@dataclass
class _Object:
    """One object of a pre-state."""

    thing: object
    values: dict[str, object]
    shapes: Table
    fitting: dict[str, object] = field(default_factory=dict)
    """The last immutable value that has passed in each field. Most events change few fields."""
    empty: dict[str, object] = field(default_factory=dict)
    """The last container that has passed while it was empty."""


class PreStates:
    """All values that one abstract object of a pre-state represents, such as a node or a lease."""

    def __init__(self, viewer: Viewer, abstract: Any, table: Table) -> None:
        self._viewer = viewer
        self._table = table
        self._view = current_view()
        self._placement = viewed_of(abstract).placement
        self._objects = {}
        for holder in self._placement.holders:
            thing = value_at(real_of(abstract), holder)
            self._objects[holder] = _Object(thing, fields_of(thing), viewer.drawn_from(thing))

    def check(self, real: object, owners: dict[int, str]) -> Viewed:
        """The abstract fields of a real object that is among them. Raises Mismatch.

        `owners` collects the objects and containers of one node, which no two fields may share.
        """
        placement = self._placement
        constants = Constants(self._view.package)
        for holder, assumed in self._objects.items():
            path = f"{placement.name}.{holder}".rstrip(".")
            _check_object(path, value_at(real, holder), assumed, constants, owners)
        for link, holder in placement.links.items():
            if value_at(real, link) is not value_at(real, holder):
                raise Mismatch(f"{placement.name}.{link}", "leads to another object")
        viewed = Viewed(real, placement)
        # A reader that remembers earlier calls cannot read a state by itself.
        if all(reader.parameters == 1 for reader in placement.readers.values()):
            self._viewer.read(Shaped(viewed.abstract, self._table, real))
            self._check_built_fields(viewed)
        return viewed

    def _check_built_fields(self, viewed: Viewed) -> None:
        builders = self._placement.builders
        abstract = viewed.snapshot(self._table) if builders else None
        constants = Constants(self._view.package, is_built=True)
        for path, builder in builders.items():
            value = value_at(viewed.real, path)
            if value is not None or builder.mark is not Mark.CACHES:
                constants.compare(f"{self._placement.name}.{path}", value, run(builder, abstract))


def _check_object(
    path: str, real: object, assumed: _Object, constants: Constants, owners: dict[int, str]
) -> None:
    if type(real) is not type(assumed.thing):
        raise other_class(path, real, assumed.thing)
    _check_owner(path, real, owners)
    values = fields_of(real)
    if names := values.keys() ^ assumed.values.keys():
        side = "real node" if min(names) in values else "pre-states"
        raise Mismatch(f"{path}.{min(names)}", f"exists only in the {side}")
    for name, value in values.items():
        if name in assumed.fitting and assumed.fitting[name] is value:
            continue
        shape = assumed.shapes[name]
        if shape is CONSTANT:
            constants.compare(f"{path}.{name}", value, assumed.values[name])
        elif isinstance(shape, Special):
            continue  # it is built, or has a check of its own
        elif type(value) in _CONTAINERS:
            _check_owner(f"{path}.{name}", value, owners)
            if value or assumed.empty.get(name) is not value:
                check_shape(f"{path}.{name}", value, shape)
                assumed.empty[name] = None if value else value
        else:
            check_shape(f"{path}.{name}", value, shape)
            if _is_immutable(value):
                assumed.fitting[name] = value


def _is_immutable(value: object) -> bool:
    if type(value) in SCALARS or isinstance(value, Enum):
        return True
    if isinstance(value, tuple):
        return all(map(_is_immutable, value))
    is_frozen = is_dataclass(value) and type(value).__setattr__ is not object.__setattr__
    return is_frozen and all(map(_is_immutable, fields_of(value).values()))


def _check_owner(path: str, value: object, owners: dict[int, str]) -> None:
    if id(value) in owners:
        raise Mismatch(path, f"is the same object as {owners[id(value)]}, unlike in the pre-states")
    owners[id(value)] = path
