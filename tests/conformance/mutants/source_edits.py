"""Edits the source of a loaded function, and keeps its file and the numbers of its lines."""

import inspect
from pathlib import Path

from ionian.conformance.scenarios.limits import nested_code


def edit(monkeypatch, function, old, new):
    file, source = function.__code__.co_filename, inspect.getsource(function)
    assert source.count(old) == 1, f"{function.__qualname__} has changed; update the quote {old!r}"
    text = Path(file).read_text(encoding="utf-8").replace(source, source.replace(old, new))
    codes = nested_code(compile(text, file, "exec"))
    (code,) = (code for code in codes if code.co_qualname == function.__qualname__)
    monkeypatch.setattr(function, "__code__", code)
