"""Finds a quoted piece of a core, also after a change of comments, layout or local names."""

import builtins
import keyword
import re

_COMMENT = r"#[^\n]*"
_TOKEN = re.compile(rf"{_COMMENT}|\.?\w+|\S")
_BETWEEN = rf"(?:\s|{_COMMENT}\n)*"
_VARIABLE = r"(?<![\w.])[a-z]\w*\b(?![(=\"])"


def requoted(source, old, new):
    """`old` as the source has it now, and `new` with the same names.

    Both stay as they are unless exactly one place fits best.
    """
    if old in source:
        return old, new
    places = sorted(re.finditer(_pattern(old), source), key=_renames)
    places = [p for p in places if len({*p.groupdict().values()}) == len(p.groupdict())]
    if not places or [*map(_renames, places)].count(_renames(places[0])) > 1:
        return old, new
    names = places[0].groupdict()
    renamed = re.sub(_VARIABLE, lambda name: names.get(name[0], name[0]), new)
    return old.replace(old.strip(), places[0][0]), renamed


def _renames(place):
    return sum(old != new for old, new in place.groupdict().items())


def _pattern(quote):
    variables = {*re.findall(_VARIABLE, quote)} - {"self", *keyword.kwlist, *dir(builtins)}
    parts, seen = [], set()
    for token in _TOKEN.findall(quote):
        if token in variables:
            parts.append(rf"(?P={token})\b" if token in seen else rf"(?<![\w.])(?P<{token}>\w+)\b")
            seen.add(token)
        elif not token.startswith("#"):
            parts.append(re.escape(token))
    return _BETWEEN.join(parts)
