"""The invariant of a loop that stays within a helper object.

A *helper* is an object of the node in which no field has a listed shape, as in:

    class Window:
        def free_to(self, index):
            while self._sent and self._sent[0] <= index:
                self._sent.popleft()

The obligation's own frame would let this loop send messages. So it would compare the node with the
spec in the middle of a handler, and each branch that gets here would become a path. This frame
states less, and fits into a join: *the helper's fields have their shapes, and all else is as
before the loop*.

That is proved by the usual induction (`code/loops.py`). `check` demands the shapes before the loop
and after an iteration. `forget` gives the fields any values of those shapes, and the fence refuses
an iteration that changes anything else. A container is renewed in place, so whoever else holds it
sees the arbitrary content too. Hence the choice of this frame needs no trust.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.code.rewriting import TEMPORARY
from ionian.model_check.prove_code.shapes.constants import held_by
from ionian.model_check.prove_code.shapes.kinds import CONSTANT, Guessed, Table
from ionian.model_check.prove_code.shapes.monitoring import holds_counters
from ionian.model_check.prove_code.shapes.objects import (
    Changeable,
    Objects,
    check_listed,
    containers_in,
    renew,
)
from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.containers import Mutable
from ionian.model_check.prove_code.values.run import now


def frame_of_a_helper(objects: Objects, names: Mapping[str, object]) -> Frame | None:
    """The frame for a loop whose function can change one helper, and nothing else of the node."""
    values = [value for name, value in names.items() if not name.startswith(TEMPORARY)]
    reachable = held_by(*values)
    owners = [each for each in reachable if objects.has_made(each)]
    if len(owners) != 1:
        return None
    (helper,) = owners
    shapes = {n: shape for n, shape in objects.drawn_from(helper).items() if shape is not CONSTANT}
    if any(type(shape) is not Guessed or holds_counters(shape) for shape in shapes.values()):
        return None
    own = {id(part) for part in held_by(helper)}
    if any(isinstance(each, Mutable) and id(each) not in own for each in reachable):
        return None  # it may be an outbox, for example
    return WithinAHelper(helper, shapes)


@dataclass
class WithinAHelper(Frame):
    """An iteration may give these fields of a helper any values of their shapes."""

    helper: object
    shapes: Table

    def check(self) -> None:
        """The fields have their shapes."""
        check_listed(self.helper, self.shapes)

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        """Give the fields any values."""
        free = set[Changeable]()
        for name, shape in self.shapes.items():
            # A join must be able to undo this, and a loop around this one must allow it.
            old = getattr(self.helper, name)
            if containers_in(old):
                old = resolve(old)
            if not isinstance(old, Mutable):
                now.run.writes.field(self.helper, name)
            elif not now.path.loops.runs_over(old):
                old.changes()
            value = shape.any(f"{type(self.helper).__name__}.{name}")
            free.update(renew(self.helper, name, value))
        return lambda thing, name: Changeable(id(thing), name) in free
