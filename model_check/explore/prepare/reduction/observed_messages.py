"""Keeps a message alive for as long as a property may need it.

The search evaluates properties on states without dead messages. So a message of a watched set
(`findings.py`) has further tables, and is dead only if all of them agree. Take the first state of a
run with a finding, and a message on which the finding rests.

- If only a send can bring the finding about, the last step has sent that message or a partner of
  it. So the message lives until no node can again be in a state in which it has just sent either.
  For "one vote in a term", a vote lives until its voter leaves the term.
- Otherwise the message lives while some future state of a node may fit the case. For
  `m.term <= self.current_term[m.candidate]`, that keeps no message, because terms only grow.

Either way the message is alive in that state, and in all states before it. So the search sees the
finding. Like `dead_messages.py`, the analysis tracks a few cells of one node, and treats the rest
as unknown.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any

from ionian.language import ir
from ionian.language.introspection.parse_record import until_read_again
from ionian.language.types import RecordType, SetType, is_ordered
from ionian.model_check.explore.prepare.reduction.abstract_run import Possibilities
from ionian.model_check.explore.prepare.reduction.abstract_values import (
    UNKNOWN,
    Branch,
    Cell,
    Free,
    values,
)
from ionian.model_check.explore.prepare.reduction.dead_messages import (
    MAX_MESSAGES,
    Effects,
    Runs,
    Situations,
    Tabulation,
)
from ionian.model_check.explore.prepare.reduction.directions import Rules
from ionian.model_check.explore.prepare.reduction.findings import Case, Cases, finding_of, set_of
from ionian.model_check.explore.prepare.reduction.monotone import growing_sets
from ionian.model_check.explore.prepare.reduction.receipts import LIVE, Receipt
from ionian.spec.language import Protocol, Scope

NODE = ("node",)
"""The parameter of a `Watch`."""
_MAX_CONTENTS, _MAX_BRANCHES = 256, 2000

type Known = frozenset[tuple[str, object]]
"""Some fields of a message, or some cells of a node, by name. The others may have any value."""


class Watch(Receipt):
    """The table of the messages that a property no longer needs."""


@dataclass(frozen=True)
class Watching:
    """What a search asks of some sets of messages. `from_start` says that they begin empty."""

    sets: frozenset[str]
    claims: tuple[ir.Property, ...]
    from_start: bool
    rules: Rules = Rules.ALL


def watches(protocol: Protocol, asked: Watching, variable: str) -> tuple[Receipt, ...]:
    """The further tables of a watched set."""
    return _watches(type(protocol), protocol.scope, protocol.without, asked, variable)  # type: ignore[arg-type]  # a class has a hash


@until_read_again
@lru_cache(maxsize=64)
def _watches(
    cls: type[Protocol], scope: Scope, without: frozenset[str], asked: Watching, variable: str
) -> tuple[Receipt, ...]:
    protocol = cls(scope, without=tuple(without))
    splitter = Cases(asked.sets, growing_sets(protocol.ir), asked.rules)
    tables: list[_Needs] = []
    partners: dict[str, set[_Pair]] = {}
    for case in (case for claim in asked.claims for case in splitter.of(finding_of(claim))):
        own = [binder.name for binder in case.binders if set_of(binder) == variable]
        if own and not (case.needs_send and asked.from_start):
            tables.append(_WhileFitting(protocol, variable, case, own))
        elif own:
            branches = _Tests(protocol, frozenset(), ()).run(_as_action(case), {})
            for sent in (binder for binder in case.binders if set_of(binder) in asked.sets):
                pairs = (_Pair(_fields(w, sent.name), _fields(w, x)) for w in branches for x in own)
                partners.setdefault(set_of(sent), set()).update(pairs)
    for name, found in partners.items():
        senders = (action for action in protocol.ir.actions if name in ir.written(action))
        tables += [_UntilSent(protocol, variable, action, name, found) for action in senders]
    receipts = (table.receipt(table.matter) for table in tables)
    return tuple(dict.fromkeys(Watch(**vars(r)) for r in receipts if LIVE in r.table))


@dataclass(frozen=True)
class _Pair:
    """When one message is sent, a finding may depend on it and on a kept one."""

    sent: Known
    kept: Known


@dataclass(frozen=True)
class _Need:
    """A property may need some messages if a node's cells have these contents."""

    contents: Known
    message: Known


class _Needs(Tabulation):
    """One table. Its node is the key that an action uses most."""

    def __init__(self, protocol: Protocol, variable: str, action: ir.Action) -> None:
        super().__init__(Runs(protocol, frozenset()), variable, action)
        reading = _Tests(protocol, frozenset())
        reading.run(action, {})
        read = [(name, keys[0]) for name, keys in reading.reads if len(keys) == 1]
        nodes = Counter(key for _, key in read if values(protocol, key.type))
        self.owner = [key for key, _ in nodes.most_common(1)]
        self.parameters = tuple(Free(NODE, key.type) for key in self.owner)
        # An ordered cell, such as a term, is the least likely to return to an earlier value.
        names = [name for name, key in read if key in self.owner]
        names.sort(key=lambda name: not is_ordered(self._held(name)))
        self.cells = tuple(
            (n, self.parameters) for n in self._some(names, _MAX_CONTENTS, self._held)
        )
        self.needs = {
            node: set(self._needs([(name, node) for name, _ in self.cells], self._given(node)))
            for node in self._combinations(self.parameters)
            if self._first_names(node)[0] == node
        }
        known = {name for needs in self.needs.values() for n in needs for name, _ in n.message}
        members = protocol.ir.variable(variable).type
        assert isinstance(members, SetType) and isinstance(members.of, RecordType)
        fields = [Free(("message", name), t) for name, t in members.of.fields if name in known]
        self.fields = self._some(fields, MAX_MESSAGES, lambda field: field.type)

    def _given(self, node: tuple[int, ...]) -> dict[tuple[Any, ...], int]:
        return {key.key: value for key, value in zip(self.owner, node, strict=True)}

    def _needs(self, cells: list[Cell], given: Mapping[tuple[Any, ...], int]) -> Iterator[_Need]:
        raise NotImplementedError

    def effects(self, situations: Situations) -> list[Effects]:
        """The messages that a property may need while the cells have some contents."""
        node = tuple(situations.given[parameter.key] for parameter in self.parameters)
        cells = [name for name, _ in self.cells]
        contents = [set(zip(cells, held, strict=True)) for held in situations.contents]
        masks = [0] * len(contents)
        for need in self.needs[node]:
            mask = situations.matching({("message", name): v for name, v in need.message})
            for number, held in enumerate(contents):
                if need.contents <= held:
                    masks[number] |= mask
        return [{None: mask} for mask in masks]


class _WhileFitting(_Needs):
    """The messages that may fit a case in some state of a node."""

    def __init__(self, protocol: Protocol, variable: str, case: Case, own: Sequence[str]) -> None:
        self.own = own
        super().__init__(protocol, variable, _as_action(case))

    def _needs(self, cells: list[Cell], given: Mapping[tuple[Any, ...], int]) -> Iterator[_Need]:
        for branch in _Tests(self.protocol, frozenset(), cells).run(self.action, given):
            yield from (_Need(_contents(branch, cells), _fields(branch, name)) for name in self.own)


class _UntilSent(_Needs):
    """The messages that may fit a case together with one that an action has just sent."""

    def __init__(
        self, protocol: Protocol, variable: str, action: ir.Action, sent: str, pairs: set[_Pair]
    ) -> None:
        self.sent, self.pairs = sent, pairs
        super().__init__(protocol, variable, action)

    def _needs(self, cells: list[Cell], given: Mapping[tuple[Any, ...], int]) -> Iterator[_Need]:
        fields = {name for pair in self.pairs for name, _ in pair.sent}
        after: dict[Known, set[Known]] = {}
        for branch in _Sends(self.protocol, self.sent, cells, fields).run(self.action, given):
            for _, message in branch.sent:
                after.setdefault(message, set()).add(_contents(branch, cells))
        for message, contents in after.items():
            known = dict(message)
            fitting = (p for p in self.pairs if all(known.get(n, v) == v for n, v in p.sent))
            yield from (
                _Need(each, kept) for kept in {p.kept for p in fitting} for each in contents
            )


class _Tests(Possibilities):
    """Skips the remaining guards once there are many branches, which over-approximates."""

    def _all(self, statements: tuple[ir.Statement, ...], branches: list[Branch]) -> list[Branch]:
        if not all(isinstance(statement, ir.Require) for statement in statements):
            return super()._all(statements, branches)
        for guard in statements:
            if len(branches) <= _MAX_BRANCHES:
                branches = super()._all((guard,), branches)
        return branches


class _Sends(Possibilities):
    """Notes what is known of some fields of each message that an action adds to one set."""

    def __init__(
        self, protocol: Protocol, variable: str, cells: Iterable[Cell], fields: set[str]
    ) -> None:
        super().__init__(protocol, frozenset({variable}), cells)
        self.fields = fields

    def _matters(self, s: ir.Statement) -> bool:
        if id(s) not in self.mattering and ir.written(s) & self.messages:
            self.mattering[id(s)] = True
        return super()._matters(s)

    def _send(self, s: ir.Insert, branch: Branch) -> list[Branch]:
        assert isinstance(s.element.type, RecordType)
        wanted = {name: type_ for name, type_ in s.element.type.fields if name in self.fields}
        parts = [ir.Field(type=t, record=s.element, name=name) for name, t in wanted.items()]
        found = []
        for row, after in self._each(parts, branch, self._one):
            known = frozenset((n, v) for n, v in zip(wanted, row, strict=True) if v is not UNKNOWN)
            found.append(replace(after, sent=after.sent | {(s.variable, known)}))
        return found


def _as_action(case: Case) -> ir.Action:
    """An action that is enabled for the values that pass a case's tests."""
    parameters = tuple(replace(b, domain=ir.SortDomain(b.type)) for b in case.binders)
    guards = tuple(ir.Require(condition=test) for test in case.tests)
    return ir.Action("case", parameters, guards, "", ir.NOWHERE)


def _fields(branch: Branch, message: str) -> Known:
    chosen = ((key[-1], value) for key, value in branch.chosen.items() if key[:-1] == (message,))
    return frozenset((name, value) for name, value in chosen if isinstance(name, str))


def _contents(branch: Branch, cells: Iterable[Cell]) -> Known:
    known = {**branch.chosen, **branch.now}
    return frozenset((cell[0], known[cell]) for cell in cells if cell in known)
