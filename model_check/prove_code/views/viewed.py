"""One real object, together with the abstract fields that it does not store.

When a clause reads `node.votes`, `Viewed.get` answers. It finds a stored field in the real object,
wherever the view says that it has moved. For a computed field, it keeps the value itself: an
arbitrary one before the call, and the reader's result after it. `snapshot` makes the copy of all
these fields that a builder gets, without the built ones.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.shapes.inference import shape_of_field
from ionian.model_check.prove_code.shapes.kinds import CONSTANT, Guessed, Shape, Table
from ionian.model_check.prove_code.values.dicts import Dict
from ionian.model_check.prove_code.values.lists import Deque, List
from ionian.model_check.prove_code.values.per_node_containers import PerNodeList, PerNodeSet
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Unanswered, Undecided
from ionian.model_check.prove_code.values.tables import Set
from ionian.model_check.prove_code.views.abstract import Abstract
from ionian.model_check.prove_code.views.file import EDIT_THE_VIEW
from ionian.model_check.prove_code.views.placement import Placement, slot_at, value_at

_COPIED = (List, Deque, Set, Dict, PerNodeList, PerNodeSet, PerNodeDict, list, set, dict)


class AbstractNode:
    """What a builder gets, and a reader's `before`. Nothing leads from it to the real node."""


def copied(value: Any) -> Any:
    """A container with the same items. Any other value stays."""
    return value.copy() if type(value) in _COPIED else value


class Viewed:
    """The source of an `Abstract`. A stored field is always the real one's present value.

    A computed field keeps the value of its last reading. That is never unsound, because any
    values will do from which the view rebuilds the real object.
    """

    def __init__(self, real: object, placement: Placement) -> None:
        self.real: Any = real
        self.placement = placement
        self.abstract = placement.abstraction.abstract(self)
        self.computed: dict[str, object] = {}
        """The results of the readers, including the private values."""
        self.before: AbstractNode | None = None
        """The abstract node at the start of the call, if a reader asks for it."""
        self.is_built = True
        """False while a pre-state still has the template's values in its built fields."""
        self.renewed: set[str] = set()
        """The computed fields to which a loop has given arbitrary values."""
        self.rebuilt: dict[str, int] = {}
        """The paths that a loop has built again, each with the time of `Writes.clock`."""
        if now.is_symbolic:
            now.run.writes.allow(self)
        for guess in placement.guesses:
            now.run.note_guess(guess)

    def get(self, name: str) -> Any:
        """The present value of an abstract field."""
        if self.placement.is_computed(name):
            return self.computed[name]
        if not self.is_built and name in self.placement.builders:
            reason = f"a clause reads {self.placement.name}.{name} before the view has built it"
            raise Unanswered(reason, "read the fields from which it is built")
        return value_at(self.real, self.placement.path_of(name))

    def set(self, name: str, value: object) -> None:
        """Give an abstract field a value. The built fields follow only when they are built."""
        if self.placement.is_computed(name):
            self.computed[name] = value
        else:
            object.__setattr__(*slot_at(self.real, self.placement.path_of(name)), value)

    def computed_shapes(self, table: Table, ids: Sequence[int]) -> dict[str, Shape]:
        """The shape of each computed field, and of each private value."""
        placement = self.placement
        shapes = {}
        for name in [*placement.properties, *placement.readers]:
            if name in placement.fields:
                declared = placement.fields[name].type
                shapes[name] = table.get(name) or shape_of_field(declared, ids, None)
            else:
                shape = shape_of_field(placement.readers[name].result, ids, None)
                shapes[name] = Guessed(shape, f"{placement.name}.{name}")
        return shapes

    def values(self) -> dict[str, object]:
        """All abstract fields, and the real ones that the view does not mention."""
        placement = self.placement
        found = placement.leaves(self.real)
        moved = {name: found.pop(path) for name, path in placement.paths.items()}
        found = {path: value for path, value in found.items() if path not in placement.builders}
        return found | moved | self.computed

    def snapshot(self, table: Table, copies_all: bool = False) -> AbstractNode:
        """The abstract node as it is now, without the caller's objects, such as the storage.

        A stored container is the real one, so that a builder can say that a field shares it.
        """
        node = AbstractNode()
        for path, value in self.values().items():
            if isinstance(value, Trusted) and table.get(path, CONSTANT) is CONSTANT:
                continue
            *holders, name = path.split(".")
            holder = node
            for each in holders:
                holder = vars(holder).setdefault(each, AbstractNode())
            vars(holder)[name] = copied(value) if copies_all or path in self.computed else value
        return node


def viewed_of(abstract: Any) -> Viewed:
    """The source of an abstract object that a `Viewer` has made."""
    found: Viewed = abstract._source
    return found


def holders_of(abstract: object) -> list[object]:
    """The real object, and those that it owns."""
    viewed = viewed_of(abstract)
    return [value_at(viewed.real, holder) for holder in viewed.placement.holders]


def slot_of(abstract: object, name: str) -> tuple[Any, str]:
    """The real object that stores an abstract field, and its name there. Raises Undecided."""
    viewed = viewed_of(abstract)
    if viewed.placement.is_computed(name):
        reason = f"this loop needs {viewed.placement.name}.{name} in a field, and not computed"
        raise Undecided(reason, EDIT_THE_VIEW)
    return slot_at(viewed.real, viewed.placement.path_of(name))


def abstract_fields(abstract: Abstract) -> Mapping[str, object]:
    """The fields of an abstract object or of one of its parts, for a report."""
    prefix = abstract._prefix
    found = {}
    for path, value in viewed_of(abstract).values().items():
        name, has_parts, _ = path.removeprefix(prefix).partition(".")
        if path.startswith(prefix):
            found[name] = getattr(abstract, name) if has_parts else value
    return found
