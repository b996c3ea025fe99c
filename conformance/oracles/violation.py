"""How an implementation violates its spec."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields, is_dataclass
from enum import Enum, auto
from functools import partial
from typing import Any, NamedTuple

from ionian.conformance.oracles.search import CloseStep
from ionian.language.values import show
from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.traces.reasons import Reason, wrong_fields

NO_MESSAGE = "no such message"
"""A placeholder for a message that the spec has not sent."""
NOT_SENT = "did not send it"
"""A placeholder for a message that only the spec has sent."""
_SHOWN = 2
"""The number of differences in the message of the exception."""


@dataclass(frozen=True)
class Difference:
    """A variable, or one entry of it, whose value the spec does not allow."""

    variable: str
    key: str
    spec: object
    implementation: object
    position: int = 0
    """The first index at which two logs differ."""

    def sentence(self, words: Mapping[str, str]) -> str:
        """What the implementation did wrong. `words` translates the ballots of the spec."""
        label, wanted, found = self.columns()
        if self.spec == NO_MESSAGE:
            return f"the implementation sent {found}; the spec does not send it here"
        if self.implementation == NOT_SENT:
            return f"the implementation did not send {wanted}; the spec sends it here"
        is_stored = self.variable in ("max_bal", "max_vote", "log")
        verb = (
            "has" if isinstance(self.implementation, str) else "on disk is" if is_stored else "is"
        )
        if self.variable in ("max_bal", "bound_to"):
            found, wanted = (words.get(f"ballot={ballot}", ballot) for ballot in (found, wanted))
        return f"after the last event, {label} {verb} {found}; the spec requires {wanted}"

    def columns(self) -> tuple[str, str, str]:
        """The variable, its value in the spec, and its value in the implementation."""
        label = f"{self.variable}[{self.key}]" if self.key else self.variable
        return label, _shown(self.spec), _shown(self.implementation)

    def __str__(self) -> str:
        label, spec, code = self.columns()
        if self.spec == NO_MESSAGE:
            return f"{label}: the implementation sent {code}, the spec did not"
        if self.implementation == NOT_SENT:
            return f"{label}: the spec sent {spec}, the implementation did not"
        return f"{label}: the spec has {spec}, the implementation {code}"


def wrong_message(name: str, differences: Sequence[Difference]) -> str:
    """The wrong fields of a node's message, compared with its nearest counterpart in the spec.

    The result is empty unless the spec sends a message of the same kind.
    """
    unsent = [each for each in differences if each.implementation == NOT_SENT]
    for sent in [each for each in differences if each.spec == NO_MESSAGE]:
        if counterparts := [each.spec for each in unsent if each.variable == sent.variable]:
            wanted = min(counterparts, key=partial(distance, sent.implementation))
            wrong = [
                (each, show(getattr(wanted, each)), show(getattr(sent.implementation, each)))
                for each in _differing_fields(sent.implementation, wanted)
            ]
            return wrong_fields(f"{name}'s {type(wanted).__name__}", wrong)
    return ""


class Distance(NamedTuple):
    """How much two messages of the spec differ. Earlier fields count more."""

    is_of_another_kind: bool
    is_of_another_term: bool
    """One write may answer the leaders of two terms or ballots. Then neither term is wrong."""
    differing_fields: int


def distance(sent: object, wanted: object) -> Distance:
    """How far a node's message is from one that the spec has sent."""
    if type(sent) is not type(wanted):
        return Distance(is_of_another_kind=True, is_of_another_term=True, differing_fields=0)
    differing = _differing_fields(sent, wanted)
    return Distance(False, not {"term", "ballot"}.isdisjoint(differing), len(differing))


def _differing_fields(one: Any, other: Any) -> list[str]:
    names = [each.name for each in fields(one)] if is_dataclass(one) else []
    return [name for name in names if getattr(one, name) != getattr(other, name)]


class Unwritten(Enum):
    """The kinds of things that a message may report before they are on the disk."""

    TERM = auto()
    PROMISE = auto()
    VOTE = auto()
    LEASE_VOTE = auto()
    ENTRIES = auto()


@dataclass(frozen=True)
class EarlyMessage:
    """A message that has left before its disk write had finished. As text, it says what is wrong.

    Attributes:
        lacks: The kind of what it reports and the disk lacked; None if the disk lacked nothing.
        what: The same in words, such as `entries 3 to 5`.
    """

    message: Any
    lacks: Unwritten | None = None
    what: str = ""

    def __str__(self) -> str:
        lacked = self.what if self.lacks else "nothing, but the spec has no such step"
        return f"{sent_before_written([self.message])}; the disk lacked {lacked}"


def sent_before_written(messages: Sequence[Any]) -> str:
    """What is wrong with messages that leave too early; empty if there are none."""
    return (
        f"n{messages[0].sender} sent {type(messages[0]).__name__} before its disk write "
        "had finished"
        if messages
        else ""
    )


@dataclass(eq=False)
class RefinementViolation(Exception):
    """The first event that no steps of the spec explain.

    Attributes:
        number: The number of the event in the run, starting at 1.
        event: A description of the event.
        changes: The state of the spec before the event and the node's state after it, a line for
            each variable that differs.
        steps: The steps of the spec that come closest.
        refusals: The steps that are missing, each with the guard that forbids it.
        differences: What differs after those steps.
        close: Other steps that change the variables that differ.
        note: What is wrong, where the variables of the spec do not show it.
        words: What the values of the spec represent in the implementation.
        reason: What is wrong and which rule forbids it, where that is known.
        place: Where the spec changes the first variable that differs; empty if no step changes it.
        since: Earlier events at the node that the same disk write makes visible; oldest first.
        false_helpers: Why the last step did not have a greater effect.
        mapped_refusal: Why the spec forbids the step that a variant's mapping has chosen.
        new_actions: The new actions that could explain the event, each with what to write.
        unwritten: What the disk lacked, if a message has left too early.
        variable: The field of the node that `note` is about, if there is one.
        output: Likewise, its message or its answer to a read.
    """

    number: int
    event: str = ""
    changes: list[str] = field(default_factory=list)
    steps: list[str] = field(default_factory=list)
    refusals: list[Refusal] = field(default_factory=list)
    differences: Sequence[Difference] = ()
    close: list[CloseStep] = field(default_factory=list)
    note: str = ""
    words: Mapping[str, str] = field(default_factory=dict)
    reason: Reason | None = None
    place: str = ""
    since: list[str] = field(default_factory=list)
    false_helpers: list[Refusal] = field(default_factory=list)
    mapped_refusal: Refusal | None = None
    new_actions: Mapping[str, str] = field(default_factory=dict)
    unwritten: Unwritten | None = None
    variable: str = field(default="", kw_only=True)
    output: object = field(default=None, kw_only=True)

    def __str__(self) -> str:
        why = self.note or (self.reason and self.reason.why) or "no step of the spec matches it"
        differences = [*dict.fromkeys(map(str, self.differences))][:_SHOWN]
        advice = self.new_actions.values()
        return "\n".join([f"event {self.number}, {self.event}: {why}", *differences, *advice])

    def to_json(self) -> dict[str, object]:
        """The violation as text."""
        return {
            "number": self.number,
            "event": self.event,
            "since": self.since,
            "note": self.note,
            "rule": self.reason.rule if self.reason is not None else "",
            "place": self.place,
            "changes": self.changes,
            "steps": self.steps,
            "false_helpers": list(map(_refusal, self.false_helpers)),
            "refusals": list(map(_refusal, self.refusals)),
            "differences": [str(d) for d in self.differences],
            "new_actions": dict(self.new_actions),
        }


class ContractViolation(RefinementViolation):
    """A node has not done what a scripted run demands (`scenarios/contract.py`).

    All events are still steps of the spec.
    """


def _refusal(r: Refusal) -> dict[str, object]:
    return {
        "step": str(r.step),
        "conjunct": r.conjunct,
        "rule": r.rule,
        "place": r.place,
        "values": dict(r.values),
    }


def _shown(value: object) -> str:
    if isinstance(value, str):
        return value
    if isinstance(value, tuple):
        return "[" + ", ".join(map(show, value)) + "]" if value else "nothing"
    return show(value)
