"""Shows a user's text or value in its own script, but without control characters."""

import json
import re

_CHARACTER = re.compile(r"\\u[0-9a-f]{4}|\\.|.", re.DOTALL)
_JOINERS = "\u200c\u200d"
"""They are invisible, but Persian and the scripts of India need them between letters."""


def without_controls(text: str) -> str:
    """One line, with a space in the place of each character that is not printable."""
    return "".join(each if each.isprintable() or each in _JOINERS else " " for each in text)


def as_json(value: object, longest: int, *, head: int, tail: int = 0) -> str:
    """The value. Of more than `longest` characters, only a head and a tail are kept.

    An escape is never cut in two.
    """
    if isinstance(value, str) and len(value) > 2 * longest:
        value = value[:longest] + value[-longest:]  # the middle would only cost time
    text = json.dumps(value, ensure_ascii=False)
    if len(text) <= longest and text.isprintable():
        return text
    characters = _CHARACTER.findall(text)
    shown = list(map(_escaped, characters, ["", *characters]))
    if sum(map(len, shown)) <= longest:
        return "".join(shown)
    return "".join([*_fitting(shown, head), "...", *reversed(_fitting(shown[::-1], tail))])


def _escaped(character: str, before: str) -> str:
    if character.isprintable() or (character in _JOINERS and not before.isascii()):
        return character
    return json.dumps(character)[1:-1]


def _fitting(characters: list[str], room: int) -> list[str]:
    for count, character in enumerate(characters):
        room -= len(character)
        if room < 0:
            return characters[:count]
    return characters
