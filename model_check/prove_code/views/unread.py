"""The shapes of the fields that no clause reads, such as timers, counters and a follower's window.

Such a field needs no line in a table. It may hold any value of the type that the code gives it:

- If that is still the type in the abstract class, the shape comes from there. The shipped proof
  holds for all those values, so a counterexample may use any of them.
- Otherwise the field counts as a new one (`shapes/inference.py`). A helper object becomes a holder,
  and each of its fields is new. They may be related in ways that no clause states, so a failure
  that depends on one refutes nothing.

**The mark `Unread` needs no trust.** It only chooses a shape, and each call must leave the field
within that shape, in containers that no other field has (`shapes/objects.py`). No code is skipped:
a helper's methods run like all others. If one writes another field, the claims see that write. If
its answer decides what the node does, the claims must hold for each possible answer.
"""

from dataclasses import dataclass

from ionian.model_check.prove_code.code.assignments import declared_type
from ionian.model_check.prove_code.shapes.inference import NoShape, guessed_shape, shape_of_field
from ionian.model_check.prove_code.shapes.kinds import CONSTANT, Shape


@dataclass(frozen=True)
class UnreadField:
    """An unread field, as the code has it now."""

    first: object
    """Its value in a new object."""
    shape: Shape | None
    """All values of its abstract type; None if it has another type now, or never changes."""

    @classmethod
    def of(cls, owner: object, name: str, abstract_type: object) -> UnreadField:
        """Compare a field of a new object with its type in the abstract class."""
        first = getattr(owner, name)
        real_type = declared_type(type(owner), name) or type(first)
        if real_type != abstract_type or guessed_shape(type(owner), name, first, ()) is CONSTANT:
            return cls(first, None)
        try:
            return cls(first, shape_of_field(abstract_type, (), None))
        except NoShape:
            return cls(first, None)

    def shape_given(self, listed: Shape | None) -> Shape | None:
        """Its shape, or None if that must be inferred.

        A table may say more than the type, as with `AtLeast(0)`. That line lapses if the field has
        got another form.
        """
        if listed is None or listed.fits(self.first) is False:
            return self.shape
        return listed
