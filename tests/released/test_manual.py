"""The names, keywords, flags and variables of the last release's manual exist.

This does not show that they behave as before; `earlier_tests.py` does that for a release.
"""

import contextlib
import inspect
import io
import pkgutil
import re
from functools import cache
from importlib import import_module
from importlib.util import find_spec

import pytest

from ionian.cli.main import run
from ionian.folders import FOLDERS, PACKAGE, folder_of
from tests.released.manual import RECORD


def resolves(module, name=""):
    """Whether `from module import name` works. In `Class.member`, a field counts too."""
    first, _, member = name.partition(".")
    try:
        owner = import_module(module)
        if first:
            owner = getattr(__import__(module, fromlist=[first]), first)
    except ImportError, AttributeError:
        return False
    return not member or hasattr(owner, member) or member in fields_of(owner)


@cache
def fields_of(cls):
    """Those that are annotated, and those that a method assigns."""
    found = set()
    for base in getattr(cls, "__mro__", ()):
        if base.__module__.startswith("ionian."):
            found.update(inspect.get_annotations(base))
            found.update(re.findall(r"self\.(\w+)(?:: .*)? = ", inspect.getsource(base)))
    return found


def parameters_of(function):
    try:
        return inspect.signature(pkgutil.resolve_name(function)).parameters
    except ImportError, AttributeError:
        return ()


def flags_of(command):
    """Those that the command's help declares. None if there is no such command."""
    with contextlib.redirect_stdout(io.StringIO()) as shown:
        if run([*command.split(), "--help"]):
            return None
    declared = re.findall(r"^ +(-\S+(?:(?:,| /) -\S+)*)", shown.getvalue(), re.MULTILINE)
    return re.findall(r"--[\w-]+", " ".join(declared))


@cache
def source_text():
    files = [file for top in (PACKAGE, *map(folder_of, FOLDERS)) for file in top.rglob("*.py")]
    files.append(PACKAGE.parent / "setup.py")
    return "".join(file.read_text(encoding="utf-8") for file in files)


def missing(record):
    """The entries that the present Ionian lacks."""
    for module, names in (*record["names"].items(), *record["exported"].items()):
        if not resolves(module):
            yield module
        yield from (f"{module}:{name}" for name in names if not resolves(module, name))
    for module, names in record["exported"].items():
        exported = getattr(import_module(module), "__all__", ())
        yield from (f"{module}.__all__: {name}" for name in names if name not in exported)
    for function, keywords in record["keywords"].items():
        known = parameters_of(function)
        yield from (f"{function}({keyword}=)" for keyword in keywords if keyword not in known)
    for command, flags in record["commands"].items():
        known = flags_of(command)
        if known is None:
            yield f"ionian {command}"
        else:
            yield from (f"ionian {command} {flag}" for flag in flags if flag not in known)
    yield from (f"python -m {module}" for module in record["programs"] if not find_spec(module))
    yield from (f"${name}" for name in record["environment"] if f'"{name}"' not in source_text())


@pytest.fixture(autouse=True)
def _flags_on_one_line(monkeypatch):
    monkeypatch.setenv("COLUMNS", "400")


def test_everything_in_the_manual_exists():
    assert list(missing(RECORD)) == []


def test_each_kind_of_loss_is_noticed():
    record = {
        "names": {"ionian.gone": [], "ionian": ["check", "gone", "Result.verdict", "Result.gone"]},
        "exported": {"ionian.spec.quorums": ["majorities", "__name__"]},
        "keywords": {"ionian:check": ["workers", "gone"]},
        "commands": {"check": ["--workers", "--gone"], "gone": []},
        "programs": ["ionian.generate", "ionian.gone"],
        "environment": ["IONIAN_NO_GIT", "IONIAN_GONE"],
    }
    assert list(missing(record)) == [
        "ionian.gone",
        "ionian:gone",
        "ionian:Result.gone",
        "ionian.spec.quorums.__all__: __name__",
        "ionian:check(gone=)",
        "ionian check --gone",
        "ionian gone",
        "python -m ionian.gone",
        "$IONIAN_GONE",
    ]
