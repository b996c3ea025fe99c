"""Recognizes text that may be an operation. `other_lines.py` decides about JSON objects.

One lost write can reverse a verdict, so such a line is an error. But a history may be part of a
log whose other lines mention reads and clients too. The rule is:

    A line may be an operation if it has three field names of Ionian's format, or four points: two
    each for a function and a value, and one each for a client, a start, an end, an outcome and a
    function that is only a word in a sentence.

The parts may be named fields in any common notation, the columns of a row, or a call in prose:

    level=INFO client=3 op=write value=2
    {ClientId:3 Input:[1 2] Call:2 Return:3}
    3,write,2,2,3,ok
    client 3 wrote 2

No rule can tell every operation from other output. This one misses a line in which it knows
neither the function nor enough names, such as `c=3 o=w v=2`. So a verdict also says how many lines
were skipped.
"""

import re
from collections.abc import Sequence
from enum import Enum, auto
from typing import NamedTuple


class _Part(Enum):
    CALL = auto()
    MENTION = auto()
    CLIENT = auto()
    VALUE = auto()
    START = auto()
    END = auto()
    OUTCOME = auto()


_POINTS = dict.fromkeys(_Part, 1) | {_Part.CALL: 2, _Part.VALUE: 2}
_ENOUGH = 4
_NAMES = {
    _Part.CLIENT: "client process proc session worker",
    _Part.VALUE: "arguments args arg params value val input output result ret response",
    _Part.START: "invoked invoke invocation call called start started begin began t0",
    _Part.END: "returned return end ended finish finished complete completed t1",
}
_PART_OF = {name: part for part, names in _NAMES.items() for name in names.split()}
_OWN_NAMES = frozenset(("client", "operation", "arguments", "invoked", "returned", "outcome"))
_OF_FUNCTIONS = frozenset(("operation", "op", "f"))
_OUTCOMES = frozenset(("ok", "fail", "unknown", "invoke", "success"))
_FILLERS = frozenset(("from", "to", "at", "key", "outcome", "status", *_OF_FUNCTIONS, *_PART_OF))

_FUNCTION = re.compile(r"read|write|wrote|cas|get|put|append|set|delete|acquire|release")
_MENTION = re.compile(rf"(?<![\w./-])(?:{_FUNCTION.pattern})(?![\w./-])")
_WITH_A_VALUE = re.compile(
    rf"""{_MENTION.pattern}
    (?: \(\) | [ (] (?:key[ ])? [a-z]\d* \)? [=,]? )?   # no argument, or a key such as x
    (?: \( ["'] | (?:[ (\[]|[-=]>|(?<=[ ])=|returned){{0,6}} (?<!\w)
        (?: -?\d+ | nil | null )
        (?! [\w.:%/-] | [ ]+ (?!ok\b|fail\b|unknown\b|by\b) [a-z] )   # not as in `read 5 entries`
    )""",
    re.VERBOSE,
)
"""`write 2`, `write(x, 2)`, `put("x", "a")` or `read x -> 2`."""
_OF_HTTP = re.compile(r"""\b(?:get|put|delete)["']? +["']?/|\b(?:path|url|uri)["']?\s*[:=]""")
_FIELD = re.compile(
    r"""(?:(?<![\w:]):([\w-]{1,40})\s+|(?<![\w-])([\w-]{1,40})["']?\s*[:=]\s*)"""
    r"""(?=("[^"]{0,200}"|'[^']{0,200}'|[^\s,;})]{0,200}))"""
)
"""`:name value`, `name=value` or `"name": value`. The value may begin another field."""
_AFFIX = re.compile(r"^(?:op|t|ts|time)[_-]|[_-]?(?:id|time|[nmu]s)$|[_-](?:at|ts)$|(?<=ed)at$")
_MEASURE = re.compile(
    r"(?:.*[_-])?(?:ts|time\w*|[nmu]s|took|latency|duration|elapsed|count|total|bytes|size|len"
    r"|p\d+|min|max|mean|avg|rate|qps|ops|errors|attempt|retries|pid|line|term|index|entries|commit)"
)
_TIMESTAMP = re.compile(
    r"(?:\d{4}[-/]\d\d[-/]\d\d[t ])?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:z|[+-]\d\d:\d\d)?"
)
_OF_ANY_LOG = re.compile(
    r"\x1b\[[\d;]*m|(?<=\w)\[\d+\]|\.[a-z]{1,5}:\d+|\b(?:trace|debug|info|warn|warning|error)\b"
)
"""A colour, a process, the end of a place in the source, or a level."""
_COLUMN = re.compile(r"[\w./-]*\w")
_NUMBER = re.compile(r"-?\d+(?:\.\d+)?")
_LONGEST = 4000
"""The parts of an operation are looked for in this many characters at each end of a line."""


class _Field(NamedTuple):
    name: str
    value: str


def may_be_an_operation(line: str) -> bool:
    """Whether a line that the format does not read has the parts of an operation."""
    if len(line) > 2 * _LONGEST:
        line = f"{line[:_LONGEST]} {line[-_LONGEST:]}"
    text = line.lower().replace("\\", "")
    fields = [
        _Field(keyword or name, value.strip("\"':"))
        for keyword, name, value in _FIELD.findall(text)
    ]
    if len(_OWN_NAMES.intersection(field.name for field in fields)) >= 3:
        return True
    parts = {part for field in fields if (part := _part(field))}
    if _MENTION.search(text):
        parts |= _parts_of_the_call(text, fields, has_outcome=_Part.OUTCOME in parts)
    return sum(_POINTS[part] for part in parts) >= _ENOUGH


def is_name_of_a_client(name: str) -> bool:
    """Whether a field with this name says who has called, as `clientId` and `req.session` do."""
    last = re.sub(r"[._-]?(?:id|name|num|number|no)$", "", name.lower()).rpartition(".")[2]
    return _PART_OF.get(last) is _Part.CLIENT


def _part(field: _Field) -> _Part | None:
    if field.value in _OUTCOMES:
        return _Part.OUTCOME
    return _PART_OF.get(_AFFIX.sub("", field.name))


def _parts_of_the_call(text: str, fields: Sequence[_Field], *, has_outcome: bool) -> set[_Part]:
    """What a line with a function shows, beyond its fields with known names."""
    if _OF_HTTP.search(text):  # a log of requests has the function `GET` in each line
        return {_Part.MENTION}
    is_only_function = len(set(_MENTION.findall(text))) == 1  # a summary counts several
    if _is_a_row(text) or (is_only_function and _WITH_A_VALUE.search(text)):
        return {_Part.CALL, _Part.VALUE}
    if not any(_FUNCTION.fullmatch(field.value) for field in fields):
        return {_Part.MENTION}
    # The names are unknown. A client, a value and two times would be four numbers.
    values = [field.value for field in fields if not _MEASURE.fullmatch(field.name)]
    numbers = sum(_NUMBER.fullmatch(value.strip("[]")) is not None for value in values)
    return {_Part.CALL, _Part.VALUE} if numbers >= (2 if has_outcome else 4) else {_Part.CALL}


def _is_a_row(text: str) -> bool:
    """Whether a line has one function, numbers, and too few other words for a sentence."""
    text, timestamps = _TIMESTAMP.subn(" ", text)
    numbers = max(timestamps - 1, 0)  # the first one is the logger's
    functions = outcomes = words = 0
    for column in _COLUMN.findall(_OF_ANY_LOG.sub(" ", text)):
        if _NUMBER.fullmatch(column) or column in ("nil", "null"):
            numbers += 1
        elif _FUNCTION.fullmatch(column):
            functions += 1
        elif column in _OUTCOMES:
            outcomes += 1
        elif column not in _FILLERS:
            words += 1
    if functions != 1 or outcomes > 1:
        return False  # a summary counts several of them
    # A key, a value and a client may be words.
    return (numbers >= 2 and words <= 3) if outcomes else (numbers >= 3 and words <= 1)
