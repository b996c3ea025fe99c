"""Partial-order reduction for sets of messages that only grow.

Steps that only send are taken first, and dead messages are dropped.

A set of messages is a set variable to which steps only add, one element at a time. Only the receipt
of a message may read it, with `require(m in self.messages)`: no other guard and no update.
Covering also allows the guards of `monotone.py`. A property may read it as `findings.py` says.

Take two states that differ only in messages, where the second has more. The second can do whatever
the first can, step by step, and it has all violations of the first. So if a step only adds
messages, it can be taken first and alone. The other steps of the state are still possible
afterwards, with more messages. So nothing is lost. (A stubborn set of one step, by simulation
instead of commutation: Valmari, "Stubborn sets for reduced state space generation", 1991; Abdulla
and others, "Well-structured transition systems", 1996, for the order.)

A message is dead if its receipt can never have an effect again (`dead_messages.py`). Dead messages
are removed from every state. If two states differ only in dead messages, each can do what the other
can, and dead messages stay dead. So nothing is lost here either.

The explored states are reachable, apart from dead messages. So a violation is real: CPython takes
the same steps again with all messages. But the counterexample may send more messages than it needs.
"""

import itertools
from collections.abc import Iterator
from typing import Any

from ionian.language import ir
from ionian.language.types import EnumType, OptionType, RecordType, SetType, SortType, Type
from ionian.language.values import sort_key
from ionian.language.values.records import record_of
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.reduction.abstract_values import values
from ionian.model_check.explore.prepare.reduction.message_sets import (
    evaluated,
    obstacles,
    rules_for_properties,
)
from ionian.model_check.explore.prepare.reduction.monotone import growing_sets
from ionian.model_check.explore.prepare.reduction.receipts import ANSWERED, DEAD, LIVE, Receipt
from ionian.spec.language import Protocol, State


class MessageReduction:
    """What a search leaves out of its states.

    With `eager`, `sent` names the sets of messages, and `receipts` has the tables of dead messages,
    for the sets that may have some.
    """

    def __init__(self, protocol: Protocol, options: Options) -> None:
        self.protocol = protocol
        self._numbers: dict[tuple[int, object], int] = {}
        self.sent = message_sets(protocol, options)
        claims = evaluated(protocol.ir, options) if self.sent else ()
        self.watchers = tuple(claim for claim in claims if ir.reads(claim.body) & self.sent)
        """The invariants and witnesses that read messages."""
        has_tables = self.sent and not options.keeps_dead_messages
        self.receipts = self._tables(options) if has_tables else {}

    def _tables(self, options: Options) -> dict[str, tuple[Receipt, ...]]:
        from ionian.model_check.explore.prepare.reduction import (  # noqa: PLC0415  # they load NumPy
            cached_tables,
            dead_messages,
            observed_messages,
        )

        protocol = self.protocol
        tables = cached_tables.cached_receipts if options.cover else dead_messages.receipts
        watched = self.sent & ir.reads(*self.watchers)
        from_start = options.start is None and _begin_empty(protocol.ir, watched)
        # A certificate shows a property state by state, so it cannot argue that an earlier send
        # would have violated it. The tables of a saved search must suit its uncertified resumption.
        may_use_the_past = not options.certify or options.save is not None
        asked = observed_messages.Watching(
            watched, self.watchers, from_start and may_use_the_past, rules_for_properties(options)
        )
        found = dict(tables(protocol, self.sent))
        for name in watched & found.keys():
            found[name] += observed_messages.watches(protocol, asked, name)
        return found

    def forget(self, state: State) -> State:
        """The state without its dead messages."""
        # In the order of the variables, as compiled code does: the answers that are looked up are
        # always in a later set.
        for variable in self.receipts:
            held = state[variable]
            kept = frozenset(m for m in held if not self._dead(variable, m, state))
            if len(kept) < len(held):
                state = State(
                    tuple(n for n, _ in state.items()),
                    tuple(kept if n == variable else v for n, v in state.items()),
                )
        return state

    def is_dead(self, variable: str, message: object, state: State) -> bool:
        """Whether a member of a set of messages would be dropped from a state."""
        return variable in self.receipts and self._dead(variable, message, state)

    def _dead(self, variable: str, message: Any, state: State) -> bool:
        """Whether a message is dead: no receipt of it can ever have an effect."""
        for receipt in self.receipts[variable]:
            for place in self._places(receipt, message, state):
                status = receipt.table[place]
                if status == LIVE or (
                    status != DEAD
                    and not self._answered(*receipt.answers[status - ANSWERED], state)
                ):
                    return False
        return True

    def _answered(self, variable: str, fields: tuple[Any, ...], state: State) -> bool:
        """Whether an answer has been sent, or is dead itself."""
        of = self.protocol.ir.variable(variable).type
        assert isinstance(of, SetType)
        answer = _value(of.of, fields)
        return answer in state[variable] or (
            variable in self.receipts and self._dead(variable, answer, state)
        )

    def _number(self, type_: Type, value: object) -> int:
        """The position of a value among all values of its type."""
        key = id(type_), value  # the receipts keep their types alive
        if key not in self._numbers:
            self._numbers[key] = values(self.protocol, type_).index(_plain(value))
        return self._numbers[key]

    def _places(self, receipt: Receipt, message: Any, state: State) -> Iterator[int]:
        """The message's places in the table of a receipt, one for each receiver."""
        types = [p.type for p in receipt.parameters]
        for arguments in itertools.product(*(values(self.protocol, t) for t in types)):
            given = {
                p.key[0]: _value(p.type, v)
                for p, v in zip(receipt.parameters, arguments, strict=True)
            }
            parts = [(p.type, given[p.key[0]]) for p in receipt.parameters]
            parts += [(f.type, getattr(message, f.key[1])) for f in receipt.fields]
            for variable, names in receipt.cells:
                keys = tuple(
                    given[k.key[0]] if k in receipt.parameters else getattr(message, k.key[1])
                    for k in names
                )
                held = state[variable]
                parts.append(
                    (
                        self.protocol.ir.variable(variable).value_type,
                        held if not keys else held[keys if len(keys) > 1 else keys[0]],
                    )
                )
            place = 0
            for (type_, value), size in zip(parts, receipt.axes, strict=True):
                place = place * size + self._number(type_, value)
            yield place


def _plain(value: Any) -> Any:
    """A value as `dead_messages.py` writes it: elements are numbers."""
    if value is None:
        return None
    return frozenset(map(_plain, value)) if isinstance(value, frozenset) else sort_key(value)


def _value(type_: Type, plain: Any) -> Any:
    """The value that `_plain` has turned into numbers."""
    match type_:
        case SortType(cls=cls):
            return cls(plain)
        case EnumType(cls=cls):
            return list(cls)[plain]
        case OptionType(of=of):
            return None if plain is None else _value(of, plain)
        case SetType(of=of):
            return frozenset(_value(of, v) for v in plain)
        case RecordType(cls=cls, fields=fields):
            return record_of(cls, (_value(t, v) for v, (_, t) in zip(plain, fields, strict=True)))
        case _:
            return plain


def _begin_empty(spec: ir.ProtocolIR, sets: frozenset[str]) -> bool:
    """Whether `init` puts no member into some sets."""
    for item in ir.walk(spec.init):
        match item:
            case ir.Store(value=ir.SetExpr(elements=())):
                pass
            case ir.Store(variable=name) | ir.Insert(variable=name) if name in sets:
                return False
    return True


def message_sets(protocol: Protocol, options: Options) -> frozenset[str]:
    """The sets of messages of a search. Empty without `eager`."""
    if not options.eager:
        return frozenset()
    found = growing_sets(protocol.ir) - {h.variable for h in obstacles(protocol.ir, options)}
    return found if options.reducible is None else found & options.reducible


def is_eager_by_default(protocol: Protocol) -> bool:
    """Whether the spec asks for `eager`. It does not if all its messages are switched off."""
    if "eager" not in protocol.default_reductions:
        return False
    is_whole = protocol.ir == type(protocol).ir
    return is_whole or bool(message_sets(protocol, Options(eager=True, cover=True)))


def only_sends(sent: frozenset[str], before: State, after: State) -> bool:
    """Whether a step adds messages and changes nothing else."""
    return before != after and all(
        value == after[name] for name, value in before.items() if name not in sent
    )
