"""The summary of `Configurations`, a node's table of the configurations in its log.

The real class has two sorted lists: the indexes, and the members from each index on. Facts about
them quantify over both positions and indexes, and would cost Z3 seconds for each claim. So a node's
calls get `AnyConfigurations` instead. It keeps a log with gaps (`Rows`): a function from an index
to the configuration there, if any. Facts about that need only the index.

`configurations_contract.py` proves that each real method does what its summary in `Methods` does.
"""

import inspect
from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import pairwise
from types import FunctionType, MemberDescriptorType
from typing import Any, NoReturn, cast

from ionian.impl.raft import Entries, Members, Snapshot, StorageError, members_in
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.annotations import type_in
from ionian.model_check.prove_code.paths.last_index import last_where
from ionian.model_check.prove_code.shapes import build
from ionian.model_check.prove_code.shapes.constants import alike
from ionian.model_check.prove_code.values import terms, z3_c_api
from ionian.model_check.prove_code.values.choices import resolve, type_of
from ionian.model_check.prove_code.values.lists import items_of, length
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    Bytes,
    Opaque,
    Text,
    all_of,
    ite,
    not_,
    number,
)
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.proofs.code.raft.inner import (
    INDEX,
    LATEST,
    OF_CONFIGURATIONS,
    VOTERS,
    Configurations,
    Voters,
)
from ionian.proofs.code.raft.membership.encoding import is_marked
from ionian.proofs.code.raft.membership.layout import Layout
from ionian.proofs.code.raft.membership.summaries import (
    AnyMembers,
    AnyVoters,
    Bound,
    count_alike,
    own_attribute,
    string_in,
)
from ionian.type_hints import annotations_of

_ROW = terms.variable(terms.Int, "each row")
_FIELD = "the rows"
"""A field of `AnyConfigurations` that no code can name."""
IN_ORDER = "The configurations are sorted by their indexes, and the node uses the last."


@dataclass(frozen=True)
class Rows:
    """The content of `Configurations`, as a function from a log index to a string.

    A *row* is an index from `first` to `last` whose string is marked, and so holds a configuration.
    Both ends are rows. `_indexes == [0, 7]` becomes rows at 0 and 7, with unmarked strings between.
    The methods here say what `truncate`, `add` and `store` must do. The contract holds the real
    ones to that, or a `truncate` that keeps a deleted configuration would be proved.
    """

    read: Callable[[int], bytes]
    first: int
    last: int

    @classmethod
    def any(cls, name: str) -> Rows:
        """Any rows."""
        read = now.run.function(name, bytes)
        first = number(f"{name}.first")
        last = number(f"{name}.last", first)
        now.run.define(all_of(is_marked(read(first)), is_marked(read(last))))
        return cls(read, first, last)

    def at(self, index: int) -> bytes:
        """The string at any index."""
        return ite(all_of(self.first <= index, index <= self.last), self.read(index), b"")

    def in_force(self, index: int) -> int:
        """The last row up to an index, or else the first of all."""
        earlier = last_where(self.first, index, lambda i: is_marked(self.read(i)))
        return ite(index >= self.last, self.last, earlier)

    def before(self, index: int) -> Rows:
        """Without the rows from an index on. The first one stays."""
        return replace(self, last=self.in_force(index - 1))

    def since(self, index: int) -> Rows:
        """Without the rows that have a successor up to an index."""
        return replace(self, first=self.in_force(index))

    def with_row(self, index: int, members: bytes) -> Rows:
        """With one more row, after the last."""
        return Rows(self._then(index, lambda _: members), self.first, index)

    def with_commands(self, first: int, last: int, command: Callable[[int], bytes]) -> Rows:
        """With a row for each marked one of some commands, after the last row."""
        found = last_where(first - 1, last, lambda i: is_marked(command(i)))
        return Rows(self._then(first, command), self.first, ite(found < first, self.last, found))

    def _then(self, first: int, read: Callable[[int], bytes]) -> Callable[[int], bytes]:
        return lambda i: ite(i <= self.last, self.read(i), ite(i < first, b"", read(i)))


def commands_of(entries: Entries) -> tuple[int, int, Callable[[int], bytes]]:
    """The arguments of `Rows.with_commands`."""
    first = entries.first_index
    commands = items_of(entries.commands)
    return first, first + commands.size - 1, lambda i: _or_empty(commands.read(i - first))


def _or_empty(command: bytes | None) -> bytes:
    return b"" if command is None else command


def string_of(members: Members) -> bytes:
    """A marked string with these members."""
    return string_in(members) if isinstance(members, AnyMembers) else members.encode()


# --- From rows to objects, and back


def table_of(rows: Rows, new: Configurations) -> Configurations:
    """The node's table with these rows. A path gets the summary.

    A replay gets the real class, with any further field as in a new object.
    """
    if now.is_symbolic:
        return cast("Configurations", AnyConfigurations(rows))
    return build(Configurations, **fields_of(new) | plain_fields(rows))


def plain_fields(rows: Rows) -> dict[str, object]:
    """The fields of the real class in a replay."""
    indexes = [i for i in range(rows.first, rows.last + 1) if is_marked(rows.read(i))]
    members = [cast("Members", members_in(rows.read(i))) for i in indexes]
    latest = members[-1]
    voters = Voters(latest.voters, latest.old_voters)
    lists = Layout.of_the_code().lists(len(indexes), indexes.__getitem__, members.__getitem__)
    return {**lists, INDEX: rows.last, LATEST: latest, VOTERS: voters}


def rows_in(table: Configurations | AnyConfigurations) -> Rows:
    """The rows as they are now."""
    if isinstance(table, AnyConfigurations):
        term, first, last, _ = getattr(table, _FIELD)

        def read(index: int) -> bytes:
            now.path.note("", index)
            return terms.make(Bytes, _at_row, term, index)

        return Rows(read, first, last)
    indexes, members = Layout.of_the_code().plain_columns(table)
    index, latest, voters = (getattr(table, name) for name in (INDEX, LATEST, VOTERS))
    rises = len(indexes) == len(members) and all(a < b for a, b in pairwise(indexes))
    now.run.claim(IN_ORDER, rises and (indexes[-1:], members[-1:]) == ([index], [latest]))
    now.run.claim(IN_ORDER, alike(voters, Voters(latest.voters, latest.old_voters)))
    strings = {index: each.encode() for index, each in zip(indexes, members, strict=True)}
    return Rows(lambda index: strings.get(index, b""), indexes[0], indexes[-1])


def _at_row(term: Any, index: Any) -> Any:
    return z3_c_api.substituted(term, terms.lift(_ROW), index)


def checked_rows(table: Configurations | AnyConfigurations) -> Rows:
    """The rows, with the claim that `voters` are those of the last one. The code may set them."""
    rows = rows_in(table)
    if now.is_symbolic:
        voters = _of(Voters, getattr(table, VOTERS))
        now.run.claim(IN_ORDER, count_alike(voters, getattr(table, LATEST)))
    return rows


def set_rows(table: AnyConfigurations, rows: Rows) -> None:
    """Replace the rows, without recording the write for joins and loops."""
    latest = AnyMembers.of(rows.read(rows.last))
    setattr(table, _FIELD, (*_as_field(rows), latest))
    vars(table)[VOTERS] = AnyVoters.of(latest)


def _as_field(rows: Rows) -> tuple[bytes, int, int]:
    """The rows as plain terms, so that a join can merge them."""
    path = now.path
    points, path.points = path.points, {}  # that variable is no point
    try:
        return rows.read(_ROW), rows.first, rows.last
    finally:
        path.points = points


class AnyConfigurations(hooks.Trusted):
    """What `log.configurations` is in a node's calls: `Rows` behind the real class's interface.

    `index`, `latest` and `voters` are those of the last row. The private lists have no value here,
    so code that reads them leaves the proof open. With made-up lists, it could be proved for
    contents that they never have. A method that `Methods` lacks, such as `restore`, runs unchanged.
    """

    def __init__(self, rows: Rows) -> None:
        set_rows(self, rows)
        now.path.writes.allow(self, {_FIELD, VOTERS})

    def _refuse(self, *_: object) -> NoReturn:
        raise Undecided("an operator on Configurations has no model")

    __bool__ = __eq__ = __hash__ = __repr__ = _refuse

    def __getattr__(self, name: str) -> object:
        if name == INDEX:
            return rows_in(self).last
        if name == LATEST:
            return getattr(self, _FIELD)[-1]
        if is_summarized(name):
            return Bound(getattr(Configurations, name), Methods(self), _SUMMARIES[name])
        if isinstance(vars(Configurations).get(name), MemberDescriptorType) and name[0] == "_":
            return Opaque()
        return own_attribute(Configurations, self, name)


def new_configurations(first_voters: tuple[int, ...]) -> AnyConfigurations:
    """The summary of the constructor."""
    first = string_of(hooks.callee(Members)(first_voters))
    return AnyConfigurations(Rows(lambda _: first, 0, 0))


def is_summarized(name: str) -> bool:
    """Whether a method has a summary with the types of its parameters."""
    summary = _SUMMARIES.get(name)
    real = getattr(Configurations, name, None)
    if summary is None or not inspect.isfunction(real):
        return False
    now.path.search.dependencies.add(f".{name}")
    return _types_of(summary) == _types_of(real)


def _types_of(function: FunctionType) -> list[object]:
    return [type_in(function.__module__, each) for each in annotations_of(function).values()]


def _of(kind: type, value: Any) -> Any:
    if type_of(value) is not kind:
        raise Undecided(f"the model of Configurations needs a value of {kind.__name__} here")
    return resolve(value)


class Methods(hooks.Trusted):
    """The summaries of those methods of `Configurations` that use its lists.

    `add` and `store` only append, and `at` bisects, so the real lists must stay sorted. The
    contract assumes that a new index follows the last one, and these methods claim it of each
    caller. Without that claim, a log that stores a configuration without truncating the later ones
    would be proved.
    """

    def __init__(self, table: AnyConfigurations) -> None:
        self._table = table

    def _set(self, rows: Rows) -> None:
        for name in vars(self._table):
            now.path.writes.field(self._table, name)
        set_rows(self._table, rows)

    def at(self, index: int) -> Members:
        """The members of the row that is in effect at an index."""
        rows = checked_rows(self._table)
        return AnyMembers.of(rows.read(rows.in_force(_of(int, index))))

    def changed_by(self, index: int) -> bool:
        """Whether there is a row from 1 up to an index."""
        found = checked_rows(self._table).in_force(_of(int, index))
        return all_of(found > 0, found <= index)

    def replaced_by(self, index: int) -> int:
        """Any number that is 0 exactly if the first row is in effect."""
        rows = checked_rows(self._table)
        return ite(rows.in_force(_of(int, index)) == rows.first, 0, number("replaced rows", 1))

    def add(self, index: int, members: Members) -> None:
        """Add a row, and claim that its index follows the last one."""
        rows = checked_rows(self._table)
        now.run.claim(IN_ORDER, rows.last < _of(int, index))
        self._set(rows.with_row(index, string_of(_of(Members, members))))

    def store(self, entries: Entries) -> None:
        """Add a row for each configuration in some entries, and claim that they follow the last."""
        rows = checked_rows(self._table)
        entries = _of(Entries, entries)
        if length(entries.terms) != length(entries.commands):  # the contract has no such entries
            raise Undecided("the model of Configurations needs a term for each command")
        now.run.claim(IN_ORDER, rows.last < entries.first_index)
        self._set(rows.with_commands(*commands_of(entries)))

    def truncate(self, index: int) -> None:
        """Delete the rows from an index on. The index may be any number."""
        self._set(checked_rows(self._table).before(_of(int, index)))

    def forget_compacted(self, snapshot: Snapshot) -> None:
        """Delete the rows that a snapshot has replaced."""
        rows = checked_rows(self._table)
        snapshot = _of(Snapshot, snapshot)
        kept = rows.since(snapshot.last_index)
        if all_of(kept.first != rows.first, not_(is_marked(snapshot.data))):
            raise StorageError(Text())
        self._set(kept)


_SUMMARIES: dict[str, FunctionType] = {
    new: vars(Methods)[old] for old, new in OF_CONFIGURATIONS.items() if old in vars(Methods)
}
"""By the names that the real methods have now."""


def describe(table: Configurations) -> str:
    """The configurations in a replay."""
    lines = []
    for index, members in zip(*Layout.of_the_code().plain_columns(table), strict=False):
        groups = [f"{name} {group}" for name, group in vars(members).items() if group]
        lines.append(f"from index {index}: {', '.join(groups)}")
    return "\n".join(lines)
