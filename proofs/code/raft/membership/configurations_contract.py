"""The obligation that the real `Configurations`, with lists of any length, matches its summary.

Each path takes any object whose lists hold some `Rows`, calls one real method, and claims that the
result and the new lists are those of the summary.

`Configurations` is a node's table of the configurations in its log. The proofs of a node's calls
never run its list operations: they use the formulas of `configurations_summary.py`, whose `Rows`
map a log index to a configuration. So a bug in those methods can show only here. The constructor is
the base of this induction, and each method is a step.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ionian.impl.raft import Entries, Members, StorageError
from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.paths.pairs import for_all_pairs
from ionian.model_check.prove_code.proving.obligations import Refused, call, result
from ionian.model_check.prove_code.shapes import BYTES, NUMBER, Objects, Shaped, Table, build
from ionian.model_check.prove_code.shapes.constants import frozen, unjoined
from ionian.model_check.prove_code.shapes.kinds import Scalar
from ionian.model_check.prove_code.shapes.objects import checking_shapes, renew
from ionian.model_check.prove_code.values.choices import one_of, resolve, type_of
from ionian.model_check.prove_code.values.lists import Items
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import all_of, implies, not_, number
from ionian.proofs.code.raft.fields import SNAPSHOT
from ionian.proofs.code.raft.inner import (
    INDEX,
    LATEST,
    OF_CONFIGURATIONS,
    VOTERS,
    Configurations,
    Voters,
)
from ionian.proofs.code.raft.invariant import Facts
from ionian.proofs.code.raft.membership.configurations_summary import (
    Rows,
    commands_of,
    describe,
    is_summarized,
    plain_fields,
    rows_in,
)
from ionian.proofs.code.raft.membership.encoding import Encoding, is_marked
from ionian.proofs.code.raft.membership.layout import Layout
from ionian.proofs.code.raft.membership.summaries import (
    AnyMembers,
    AnyVoters,
    any_encoding,
    count_alike,
    decoded,
)
from ionian.proofs.code.raft.pre_state import any_log, columns

_POSITIONS = "positions"
_FIELDS: Table = {
    INDEX: NUMBER,
    LATEST: Scalar(Members),
    VOTERS: Scalar(Voters),
}
_ANSWERS = "`Configurations` answers by the last configuration up to an index."
_KEEPS = "`Configurations` keeps exactly the configurations that were added and not deleted."


class _Table:
    """A real `Configurations` with lists of any length, and its relation to `Rows`.

    `_use_latest` repeats the last items in `index`, `latest` and `voters`, and `bisect` needs
    sorted lists. `has` states all of that. It is assumed before a method, and claimed after it.
    Without the claim, a method that leaves `voters` outdated would be proved.
    """

    def __init__(self, encoding: Encoding) -> None:
        self.encoding = encoding
        self.layout = Layout.of_the_code()
        self._fields = {**self.layout.shapes(), **_FIELDS}
        self.objects = Objects(encoding.ids)
        voters = decoded(encoding.first).voters
        self.real = self._new = unjoined(lambda: result(Configurations, voters))

    @property
    def shaped(self) -> Shaped:
        return Shaped(self.real, self._fields, self._new)

    def method(self, name: str) -> Any:
        return getattr(self.real, OF_CONFIGURATIONS[name])

    def become_any(self, rows: Rows) -> None:
        """Any object with these rows. A further field, such as a counter, has any value."""
        given = _any_fields("lists", self.layout) if now.is_symbolic else plain_fields(rows)
        self.real = self.objects.any(frozen(self._new), self._fields, "", **given)
        if now.is_symbolic:
            self.assume(rows)

    def has(self, rows: Rows) -> Facts:
        """Whether the lists hold exactly these rows, and the other fields repeat the last."""
        real = self.real
        agree = self.encoding.agree
        indexes, members = self.layout.columns(real)
        size = indexes.size
        index = indexes.read
        last, latest, voters = (getattr(real, name) for name in (INDEX, LATEST, VOTERS))

        def is_a_row(position: int, _: int) -> bool:
            found = rows.at(index(position))
            return all_of(is_marked(found), agree(members.read(position), found))

        def rises(low: int, high: int) -> bool:
            return implies(low < high, index(low) < index(high))

        def skips_none(position: int, i: int) -> bool:
            is_between = all_of(index(position) < i, i < index(position + 1))
            return implies(is_between, not_(is_marked(rows.read(i))))

        yield all_of(size > 0, members.size == size)
        yield all_of(index(0) == rows.first, index(size - 1) == rows.last, last == rows.last)
        yield agree(latest, members.read(size - 1))
        yield count_alike(voters, latest)
        yield for_all_pairs(_POSITIONS, size, 0, is_a_row)
        yield for_all_pairs(_POSITIONS, size, size - 1, rises)
        yield for_all_pairs(_POSITIONS, size - 1, rows.last, skips_none)

    def assume(self, rows: Rows) -> None:
        for fact in self.has(rows):
            now.run.define(fact)

    def claim(self, rows: Rows) -> None:
        with checking_shapes():
            self.objects.check(self.shaped)
        if now.is_symbolic:
            for fact in self.has(rows):
                now.run.claim(_KEEPS, fact)
        else:
            found = rows_in(self.real)
            alike = self.encoding.begin_alike
            now.run.claim(_KEEPS, (found.first, found.last) == (rows.first, rows.last))
            are_alike = now.run.for_all(0, rows.last, lambda i: alike(found.at(i), rows.at(i)))
            now.run.claim(_KEEPS, are_alike)


def _any_fields(name: str, layout: Layout) -> dict[str, object]:
    size = number(f"len({name})", 1)
    indexes = now.run.function(f"{name}.index", int, _POSITIONS)
    strings = now.run.function(f"{name}.members", bytes, _POSITIONS)

    def index_at(position: int) -> int:
        now.path.note("", indexes(position))  # what is known of the rows counts there
        return indexes(position)

    return {
        **layout.lists(size, index_at, lambda position: AnyMembers.of(strings(position))),
        INDEX: index_at(size - 1),
        LATEST: AnyMembers.of(strings(size - 1)),
        VOTERS: AnyVoters.of(strings(size - 1)),
    }


class _Storing(Frame):
    """The frame for this loop in `Configurations.store`.

        for position, command in enumerate(entries.commands):

    Between iterations, the object has exactly one row for each configuration in the entries so far.
    Without `check`, a loop that adds a configuration at the wrong index would be proved.
    """

    def __init__(self, table: _Table, before: Rows, entries: Entries) -> None:
        self._table = table
        self._before = before
        self._first, _, self._command = commands_of(entries)
        self._rounds: int | None = None
        self._done = 0

    def _rows(self) -> Rows:
        return self._before.with_commands(self._first, self._first + self._done - 1, self._command)

    def for_loop(self, names: Mapping[str, object], items: Items[Any]) -> Frame:
        self._rounds = items.size
        now.path.frame = None
        return self

    def check(self) -> None:
        if self._rounds is None:
            raise Undecided("only a `for` over the entries has a model here")
        self._table.claim(self._rows())

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        self._done = number("rounds so far", 0, self._rounds)
        fields = _any_fields("stored", self._table.layout).items()
        real = self._table.real
        free: set[tuple[int, str]]
        free = {each for name, value in fields for each in renew(real, name, value)}
        free |= self._table.objects.forget(self._table.shaped, "")
        now.path.universals.clear()  # those about the earlier lists would only cost time
        self._table.assume(self._rows())
        return lambda thing, name: (id(thing), name) in free

    def begin_round(self, position: int) -> None:
        now.run.define(self._done == position)
        self._done += 1

    def end_loop(self) -> None:
        now.run.define(self._done == self._rounds)


# --- The calls. Each returns the rows that the object must have afterwards.


def _at(table: _Table, rows: Rows, index: int) -> Rows:
    found = result(table.method("at"), index, quietly=False)
    wanted = rows.read(rows.in_force(index))
    now.run.claim(_ANSWERS, type_of(found) is Members and table.encoding.agree(found, wanted))
    return rows


def _changed_by(table: _Table, rows: Rows, index: int) -> Rows:
    if now.is_symbolic:
        now.path.note(_POSITIONS, 1)  # the second row says whether there was a change
    found = result(table.method("changed_by"), index, quietly=False)
    row = rows.in_force(index)
    now.run.claim(_ANSWERS, type_of(found) is bool and found == all_of(row > 0, row <= index))
    return rows


def _replaced_by(table: _Table, rows: Rows, index: int) -> Rows:
    found = result(table.method("replaced_by"), index, quietly=False)
    is_first = rows.in_force(index) == rows.first
    now.run.claim(_ANSWERS, type_of(found) is int and all_of(found >= 0, (found == 0) == is_first))
    return rows


def _add(table: _Table, rows: Rows, index: int) -> Rows:
    members = BYTES.any("members")
    now.run.assume(all_of(rows.last < index, is_marked(members)))
    _do(table.method("add"), index, decoded(members))
    return rows.with_row(index, members)


def _store(table: _Table, rows: Rows, index: int) -> Rows:
    now.run.assume(rows.last < index)
    last = number("entries.last", index - 1)
    terms, commands = columns(any_log("entries", index - 1, last), index - 1, last)
    entries = frozen(build(Entries, first_index=index, terms=terms, commands=commands))
    if now.is_symbolic:
        now.path.frame = _Storing(table, rows, entries)
    _do(table.method("store"), entries)
    return rows.with_commands(*commands_of(entries))


def _truncate(table: _Table, rows: Rows, index: int) -> Rows:
    _do(table.method("truncate"), index)
    return rows.before(index)


def _forget_compacted(table: _Table, rows: Rows, index: int) -> Rows:
    snapshot = SNAPSHOT.any("snapshot", last_index=index)
    kept = rows.since(index)
    found = call(table.method("forget_compacted"), snapshot, may_raise=(StorageError,))
    lacks_them = all_of(kept.first != rows.first, not_(is_marked(snapshot.data)))
    is_right = lacks_them if isinstance(found, Refused) else found is None and not_(lacks_them)
    now.run.claim("`Configurations` refuses just a snapshot that lacks its members.", is_right)
    return rows if isinstance(found, Refused) else kept


def _do(method: Callable[..., object], *arguments: object) -> None:
    if result(method, *arguments, quietly=False) is not None:
        raise Undecided(f"the model of `{method.__name__}` returns nothing", _ADVICE)


_ADVICE = (
    "change its summary in proofs/code/raft/membership/configurations_summary.py, and its contract"
)
CALLS = {
    each.__name__[1:]: each
    for each in (_at, _changed_by, _replaced_by, _add, _store, _truncate, _forget_compacted)
}


def configurations(nodes: int) -> None:
    """The constructor, and each method with a summary, from any sorted lists."""
    encoding = any_encoding(nodes)
    table = _Table(encoding)
    name = resolve(one_of("method", "", *CALLS))
    if not name:
        table.claim(Rows(lambda _: encoding.first, 0, 0))
        return
    if now.is_symbolic and not is_summarized(present := OF_CONFIGURATIONS[name]):
        raise Undecided(f"`Configurations.{present}` differs from its summary", _ADVICE)
    rows = Rows.any("configurations")
    table.become_any(rows)
    now.run.show("state", lambda: describe(table.real))
    wanted = CALLS[name](table, rows, NUMBER.any("given index"))
    now.run.show("after", lambda: describe(table.real))
    table.claim(wanted)
