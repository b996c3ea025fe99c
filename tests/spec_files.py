"""Specs from their text: each a file and a module of its own, as the language reads them."""

import importlib.util
import itertools
import sys
from pathlib import Path
from types import ModuleType

_numbers = itertools.count()


def load(text: str, folder: Path) -> ModuleType:
    """Write a spec to a new file in a folder and import it."""
    name = f"spec_under_test_{next(_numbers)}"
    path = folder / f"{name}.py"
    path.write_text(text, encoding="utf-8")
    found = importlib.util.spec_from_file_location(name, path)
    assert found is not None
    assert found.loader is not None
    module = importlib.util.module_from_spec(found)
    sys.modules[name] = module
    try:
        found.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    return module


def line_in(message: str) -> int:
    """The line of the first place in a message. On Windows, its path has a colon, too."""
    return int(message.partition(".py:")[2].partition(":")[0])
