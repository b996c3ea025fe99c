"""Values and steps in the words of the pages."""

from dataclasses import fields, is_dataclass
from typing import Any

from ionian.language.values import show, sort_key
from ionian.model_check.shared.explaining.columns import Columns
from ionian.report.counterexamples.columns import readable
from ionian.report.counterexamples.plain_words import plain, words
from ionian.spec.language import Map, Seq, State, Step, Window

_SHOWN_MEMBERS = 16


def caption_of(columns: Columns, step: Step, before: State, after: State) -> str:
    """The spec's caption of a step, or else its call."""
    if not columns.protocol.ir.action(step.action).caption:
        return str(step)
    return readable(columns.caption(step, before, after))


def brief(value: Any) -> str:
    """A value in few words. A record leaves out its name and its empty fields."""
    if isinstance(value, Map):
        return ", ".join(f"{show(key)}: {brief(entry)}" for key, entry in value.items())
    if isinstance(value, (frozenset, tuple, Seq, Window)):
        members = (
            sorted(value, key=sort_key)
            if isinstance(value, frozenset)
            else value
            if isinstance(value, tuple)
            else value.entries
        )
        return (
            "…, " * (len(members) > _SHOWN_MEMBERS)
            + ", ".join(map(brief, members[-_SHOWN_MEMBERS:]))
            or "none"
        )
    if is_dataclass(value):
        parts = [
            f"{words(f.name)} {text}"
            for f in fields(value)
            if (text := brief(getattr(value, f.name))) != "none"
        ]
        return f"({'; '.join(parts) or 'empty'})"
    return plain(show(value))
