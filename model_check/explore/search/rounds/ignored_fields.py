"""Finds the fields of owed messages that make no difference to their receiver.

A local state owes only what its node has received on *every* path. Suppose that Raft's replies get
a hint, which the leader reads only in a refusal. A box has an acknowledgement with each hint, and
all lead to the same state. That state would owe none of them, so the leader could commit alone.
Without the hint, they are one message again, and the debt stays.

A wrong answer can cause a false violation, but no wrong verdict.
"""

from dataclasses import replace

from ionian.language.types import sorts_of
from ionian.model_check.bounded.circuit import FALSE, Literal
from ionian.model_check.bounded.values import Record, Truth, Value
from ionian.model_check.explore.certify.checker.rounds.circuits import Choice, Option, of_kind
from ionian.model_check.explore.certify.checker.rounds.conditions import Conditions
from ionian.model_check.explore.common.round_certificate import Delivery, MessageSet


def ignored_fields(conditions: Conditions, messages: MessageSet) -> frozenset[str]:
    """The fields that the debts for a set of messages should omit."""
    if Delivery.OWED not in messages.delivery:
        return frozenset()
    structure = conditions.structure
    receipts = [each for each in conditions.any.options if each.action.receives == messages.name]
    ignored = set()
    for name, type_ in structure.record_of(messages.name).fields:
        if name in (messages.rank, messages.flag) or structure.node in sorts_of(type_):
            continue
        if not any(_may_matter(conditions, messages, receipt, name) for receipt in receipts):
            ignored.add(name)
    return frozenset(ignored)


def _may_matter(conditions: Conditions, messages: MessageSet, receipt: Option, field: str) -> bool:
    """Whether another value in a field of an owed message can change the step that receives it."""
    assert receipt.action.receipt
    parameter = receipt.action.receipt.name
    message = of_kind(Record, receipt.arguments[parameter])
    declared = conditions.structure.record_of(messages.name).fields
    values = (
        conditions.arbitrary.value(type_) if name == field else value
        for (name, type_), value in zip(declared, message.fields, strict=True)
    )
    varied = replace(receipt, arguments=receipt.arguments | {parameter: Record(tuple(values))})
    one = conditions.step(conditions.state, Choice(0, [receipt]))
    other = conditions.step(conditions.state, Choice(0, [varied]))

    circuit = conditions.circuit
    has_same_state = conditions.encoder.same(one.after, other.after)
    is_alike = circuit.all_of((other.is_taken, has_same_state, conditions.send_alike(one, other)))
    matters = (_is_owed(conditions, messages, message), one.is_taken, -is_alike)
    query = circuit.all_of((*conditions.arbitrary.valid, *matters))
    return conditions.solver.check(query).verdict != "unsat"


def _is_owed(conditions: Conditions, messages: MessageSet, message: Value) -> Literal:
    flag = FALSE
    if messages.flag:
        flag = of_kind(Truth, conditions.field(messages.name, message, messages.flag)).literal
    kinds = zip((-flag, flag), messages.delivery, strict=True)
    return conditions.circuit.any_of(test for test, delivery in kinds if delivery is Delivery.OWED)
