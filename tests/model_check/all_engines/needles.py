"""Writes an invariant that is false in one state, and in its permutations: an engine must find
exactly this.
"""

import dataclasses
import enum
import itertools

from ionian.language.values import sort_key
from ionian.spec.language import Map, Ordered, Seq, Sort, Window


class Needle:
    """The conditions that describe some variables."""

    def __init__(self, variables) -> None:
        self.elements: dict[Sort, str] = {}
        self.parts = [
            part for name, value in variables for part in self._equal(f"self.{name}", value)
        ]

    def text(self) -> str:
        """The invariant as an expression."""
        pairs = itertools.combinations(self.elements.items(), 2)
        apart = [f"{x} != {y}" for (a, x), (b, y) in pairs if type(a) is type(b)]
        test = " and ".join(apart + self.parts)
        loops = " ".join(
            f"for {name} in {type(element).__name__}" for element, name in self.elements.items()
        )
        return f"not any({test} {loops})" if loops else f"not ({test})"

    def _literal(self, value) -> str:
        match value:
            case Sort():
                return self.elements.setdefault(value, f"e{len(self.elements)}")
            case Ordered():
                return f"{type(value).__name__}({int(value)})"
            case enum.Enum():
                return f"{type(value).__name__}.{value.name}"
            case tuple():
                return ", ".join(map(self._literal, value))
        return repr(value)

    def _equal(self, text, value) -> list[str]:
        if isinstance(value, Map):
            return [
                part
                for key, entry in value.items()
                for part in self._equal(f"{text}[{self._literal(key)}]", entry)
            ]
        if isinstance(value, Ordered):
            return [f"{text} != None", *_counted(text, int(value))] if value else [f"{text} == 0"]
        if isinstance(value, frozenset):
            member = f"m{len(text)}"
            tests = [
                " and ".join(self._equal(member, each)) for each in sorted(value, key=sort_key)
            ]
            no_other = f"all({' or '.join(tests) or False} for {member} in {text})"
            return [no_other, *(f"any({test} for {member} in {text})" for test in tests)]
        if isinstance(value, Seq | Window):
            found = _counted(f"{text}.after", int(value.after)) + _counted(
                f"{text}.last", int(value.last)
            )
            for back, entry in enumerate(reversed(value.entries)):
                found += self._equal(f"{text}[{text}.last{' - 1' * back}]", entry)
            return found
        if dataclasses.is_dataclass(value):
            names = [field.name for field in dataclasses.fields(value)]
            return [
                f"{text} != None",
                *(
                    part
                    for name in names
                    for part in self._equal(f"{text}.{name}", getattr(value, name))
                ),
            ]
        return [f"{text} == {self._literal(value)}"]


def _counted(text: str, number: int) -> list[str]:
    """That an element has a number. `prove` supports no number but 0."""
    return [
        f"{text}{' - 1' * back} {'==' if back == number else '!='} 0" for back in range(number + 1)
    ]
