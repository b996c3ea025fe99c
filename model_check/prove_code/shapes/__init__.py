"""Arbitrary objects, from which a proof starts.

`ionian prove impl` shows that each call of a node is right in *every* state of that node. So it
needs a *pre-state*: a node whose fields hold variables. A field's *shape* says which values it may
have, as in `Optional(NUMBER)` or `ListOf(BYTES)`, and a *table* has the shapes of one class. The
*clauses* of the invariant then relate the fields. A *template* is an object from the real
constructor, which supplies the fields that never change.

Shapes are part of the induction. Each call must leave each field within its shape, so a shape that
is too narrow fails the proof. `../__init__.py` defines the other terms. In short, a *path* is a run
on variables, a *replay* is one on concrete values, and `Undecided` leaves the proof open.

- `kinds.py`: shapes, which say what a field may hold. `inference.py` finds those that no table has.
  `monitoring.py` has those for statistics. `declared.py`: the types that annotations name.
  `id_tuples.py` has the shape for cached ids.
- `objects.py` makes an object with such fields, and checks it after a call.
- `helper_loops.py`: the invariant of a loop within an object that has only inferred shapes.
- `records.py`: a tuple that the code may also write as a named tuple or a dataclass.
- `possible.py`: whether the code can have such an object at all.
- `constants.py`: fields that only the constructor sets. `ids.py`: the ids of a cluster.
"""

from ionian.model_check.prove_code.shapes.kinds import (
    BYTES,
    CONSTANT,
    FLAG,
    GIVEN,
    NUMBER,
    SHARE,
    TIME,
    Among,
    AtLeast,
    Deadline,
    DictOf,
    ListOf,
    Misfit,
    OneOf,
    Optional,
    OrUnseen,
    Outbox,
    Record,
    SetOf,
    Shape,
    Table,
    TupleOf,
    UnknownField,
    build,
)
from ionian.model_check.prove_code.shapes.objects import Objects, Shaped

__all__ = [
    "BYTES",
    "CONSTANT",
    "FLAG",
    "GIVEN",
    "NUMBER",
    "SHARE",
    "TIME",
    "Among",
    "AtLeast",
    "Deadline",
    "DictOf",
    "ListOf",
    "Misfit",
    "Objects",
    "OneOf",
    "Optional",
    "OrUnseen",
    "Outbox",
    "Record",
    "SetOf",
    "Shape",
    "Shaped",
    "Table",
    "TupleOf",
    "UnknownField",
    "build",
]
