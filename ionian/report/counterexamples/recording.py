"""A recorded run of an implementation beside the steps of its spec, up to the divergence.

Pages show it, and ITF files hold it.
"""

import json
import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass, fields, is_dataclass, replace
from typing import Any

from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, Step

SHOWN_STEPS = 500
"""A recording has at most this many steps: the last ones, because the divergence is there."""
_LARGEST_ITF = 1 << 24


@dataclass(frozen=True)
class Event:
    """Something that an implementation did.

    It has a place in the record (`line 7`), a summary in a few words, and all that the record says.
    """

    place: str
    summary: str
    detail: str


@dataclass(frozen=True)
class Divergence:
    """The first event that the spec does not allow.

    Each of `values` has a name, the value in the spec, and the value in the implementation.
    """

    event: Event
    reason: str
    rule: str = ""
    values: tuple[tuple[str, str, str], ...] = ()
    spec_heading: str = "spec"


@dataclass(frozen=True)
class Recording:
    """The end of an implementation's run.

    Attributes:
        verdict: The verdict on the whole run, such as INVALID.
        subject: The words after the verdict.
        trace: The steps of the spec.
        events: The event that caused each step. Steps beyond these were taken by the reader.
        names: The implementation's names for the nodes of the spec, such as `{"n1": "host-a"}`.
        divergence: What happened after the last step; None if the run conforms.
    """

    verdict: str
    subject: str
    trace: Trace
    events: tuple[Event, ...]
    names: Mapping[str, str]
    divergence: Divergence | None = None

    @property
    def protocol(self) -> Protocol:
        """The spec. Its terms, indexes and values have no bound."""
        assert self.trace.origin.protocol is not None, "the trace was built with its protocol"
        return self.trace.origin.protocol

    def beside(self) -> list[str]:
        """The event that is shown beside each step.

        An event that causes several steps is named once.
        """
        return [
            "" if event == before else f"{event.place}: {event.summary}"
            for before, event in zip((None, *self.events), self.events, strict=False)
        ]

    def to_itf(self) -> str:
        """The text of an ITF file.

        It repeats the whole state for each step, so it has fewer steps if the logs are long.
        """
        room = _LARGEST_ITF // len(json.dumps(itf.encode_state(self.trace.states[-1])))
        first = max(0, len(self.trace.steps) - room)
        events, divergence = (
            [asdict(event) for event in self.events[first:]],
            self.divergence and asdict(self.divergence),
        )
        about: Any = {
            "verdict": self.verdict,
            "subject": self.subject,
            "events": events,
            "names": dict(self.names),
            "divergence": divergence,
        }
        return itf.write(
            Trace(self.trace.origin, self.trace.states[first], self.trace.steps[first:]), about
        )

    @classmethod
    def from_itf(cls, trace: Trace, about: Any) -> Recording:
        """The recording that `to_itf` has written. Raises TraceError if a part is missing."""

        def event(data: Any) -> Event:
            return Event(*(str(data[field.name]) for field in fields(Event)))

        try:
            divergence = None
            if (end := about["divergence"]) is not None:
                values = tuple(
                    (str(name), str(spec), str(own)) for name, spec, own in end["values"]
                )
                divergence = Divergence(
                    event(end["event"]),
                    str(end["reason"]),
                    str(end["rule"]),
                    values,
                    str(end["spec_heading"]),
                )
            names = {name: str(own) for name, own in about["names"].items()}
            # The file does not say which sets were large.
            sets = (name for name, value in trace.initial.items() if isinstance(value, frozenset))
            return cls(
                str(about["verdict"]),
                str(about["subject"]),
                replace(trace, abridged=frozenset(sets)),
                tuple(map(event, about["events"])),
                names,
                divergence,
            )
        except KeyError, TypeError, ValueError, AttributeError:
            raise itf.TraceError(
                "`#meta`.`recording` is damaged; write the file again with --itf"
            ) from None


def renamed[T](shown: T, names: Mapping[str, str]) -> T:
    """The contents of a page, with the implementation's names for nodes in all strings."""

    def rename(part: Any) -> Any:
        if isinstance(part, str):
            return re.sub(r"\b[a-z]\d+\b", lambda found: names.get(found[0], found[0]), part)
        if isinstance(part, (list, tuple)):
            return type(part)(map(rename, part))
        if isinstance(part, dict):
            return {key: rename(value) for key, value in part.items()}
        if is_dataclass(part) and not isinstance(part, (type, Step)):
            return replace(part, **rename(vars(part)))
        return part

    return rename(shown) if names else shown
