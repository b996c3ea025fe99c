"""Tells whether an action had passed all its guards when an expression was undefined.

`enabled` asks only for the guards, but CPython must run the whole action to learn the answer.
"""

import traceback
from collections.abc import Iterator

from ionian.language import ir


def is_after_guards(action: ir.Action, error: Exception) -> bool:
    """Whether the error comes from a statement that has no guard, and that no guard follows."""
    guarded = {statement.place for statement in _up_to_last_guard(action.body)}
    places = {item.place for item in ir.walk(action) if isinstance(item, ir.Statement)}
    for frame, line in traceback.walk_tb(error.__traceback__):
        code = frame.f_code
        begun = [p for p in places if p.file == code.co_filename and p.line <= line]
        start = max((place.line for place in begun), default=0)
        if start >= code.co_firstlineno and guarded.isdisjoint(p for p in begun if p.line == start):
            return True
    return False


def _up_to_last_guard(body: tuple[ir.Statement, ...]) -> Iterator[ir.Statement]:
    while body and not any(isinstance(item, ir.Require) for item in ir.walk(body[-1])):
        body = body[:-1]
    match body:
        case (*earlier, ir.If() as last):
            yield from (last, *_up_to_last_guard(last.then), *_up_to_last_guard(last.otherwise))
        case (*earlier, ir.Perform() as last):
            yield from (last, *_up_to_last_guard(last.procedure.body))
        case _:
            earlier = list(body)
    yield from (item for item in ir.walk_all(tuple(earlier)) if isinstance(item, ir.Statement))
