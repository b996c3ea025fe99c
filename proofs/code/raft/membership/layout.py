"""Where the real `Configurations` keeps its rows: in two parallel lists, or in one of records.

The contract of that class must build an object with arbitrary rows, and read them back after a
method has run. `Layout` finds the private lists by the types of their items, so that a refactor may
rename or merge them without an edit of the proof.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ionian.impl.raft import Members
from ionian.model_check.prove_code.shapes import NUMBER, ListOf, Shape, UnknownField
from ionian.model_check.prove_code.shapes.kinds import Scalar
from ionian.model_check.prove_code.shapes.records import Part, Parts
from ionian.model_check.prove_code.values.lists import Items, items_of, list_of
from ionian.model_check.prove_code.values.records import is_record
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import Guess
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.proofs.code.raft.inner import Configurations

_TO_EDIT = "`Layout` in proofs/code/raft/membership/layout.py"
_ROW = Parts(Part(int, "index"), Part(Members, "members"), to_edit=_TO_EDIT)
_MEMBERS = Scalar(Members)


@dataclass(frozen=True)
class Layout:
    """The names of the lists. With records, both names are the same.

    `Configurations.__init__` has `self._indexes = [0]` and `self._members = [self.latest]`. The
    contract and the replays must fill these lists, and read them back. This class finds them, so
    that a refactor of the lists needs no new proof. It cannot prove anything wrongly, because each
    method must preserve whatever it has found.
    """

    indexes: str
    members: str
    record: type | None = None

    @classmethod
    def of_the_code(cls) -> Layout:
        """The layout that the code has. A list with another name than today's is a guess."""
        found = cls._by_types()
        for name, meant in ((found.indexes, "_indexes"), (found.members, "_members")):
            if name != meant:
                taken = f"in `Configurations.{name}`, matched by the type of its items"
                now.run.note_guess(Guess(Configurations, name, taken, meant, _TO_EDIT))
        return found

    @classmethod
    def _by_types(cls) -> Layout:
        """A new object shows the types, because it has one row."""
        with running(None):
            fields = fields_of(Configurations((1,))).items()
        first = {type(v[0]): (name, v[0]) for name, v in fields if type(v) is list and v}
        if int in first and Members in first:
            return cls(first[int][0], first[Members][0])
        for kind, (name, item) in first.items():
            if kind is not Members and is_record(item):
                return cls(name, name, kind)
        raise UnknownField(Configurations, "", "Configurations has no list of its members")

    def shapes(self) -> dict[str, Shape]:
        """The shape of each list."""
        if self.record is None:
            return {self.indexes: ListOf(NUMBER), self.members: ListOf(_MEMBERS)}
        return {self.indexes: ListOf(_ROW.shape(self.record, NUMBER, _MEMBERS))}

    def lists(
        self, size: int, index: Callable[[int], int], members: Callable[[int], Members]
    ) -> dict[str, object]:
        """The lists with these rows."""
        if (record := self.record) is None:
            return {
                self.indexes: list_of(Items(size, index)),
                self.members: list_of(Items(size, members)),
            }
        rows = Items(size, lambda i: _ROW.any(record, "row", (index(i), members(i))))
        return {self.indexes: list_of(rows)}

    def columns(self, table: Configurations) -> tuple[Items[Any], Items[Any]]:
        """The index and the members of each row."""
        indexes, members = (items_of(getattr(table, name)) for name in (self.indexes, self.members))
        if self.record is None:
            return indexes, members
        size = indexes.size
        read = indexes.read
        return Items(size, lambda i: _ROW.of(read(i))[0]), Items(
            size, lambda i: _ROW.of(read(i))[1]
        )

    def plain_columns(self, table: Configurations) -> tuple[list[int], list[Members]]:
        """The indexes and the members as plain lists, in a replay."""
        indexes, members = self.columns(table)
        return list_of(indexes), list_of(members)
