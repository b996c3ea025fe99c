"""What a test may need from the operating system. `conftest.py` skips it where that is missing.

A test declares it with `@pytest.mark.needs("replicas")`. A file declares it for all its tests with
`pytestmark = pytest.mark.needs(...)`, and is then not imported where it could not run. A folder is
listed in `_FOLDERS`, and a helper calls `require`. No test asks for the system in order to skip.
"""

import ast
import importlib.util
import os
import re
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import pytest

TESTS = Path(__file__).parent


@dataclass(frozen=True)
class Need:
    what: str
    is_met: Callable[[], bool]


def _has_module(name):
    return importlib.util.find_spec(name) is not None


def _makes_links():
    with tempfile.TemporaryDirectory() as folder:
        try:
            Path(folder, "link").symlink_to(folder)
        except OSError:  # Windows allows it only to administrators, or in developer mode
            return False
        return Path(folder, "link").is_symlink()


def _has_sandbox():
    from ionian.platforms.sandbox import why_unavailable

    # `.ci/run` sets the variable, so that no skip passes there.
    return "IONIAN_NEEDS_SANDBOX" in os.environ or not why_unavailable()


NEEDS = {
    "replicas": Need("`fcntl`, to lock and sync a folder", lambda: _has_module("fcntl")),
    "fork": Need("`os.fork`", lambda: hasattr(os, "fork") and not os.environ.get("IONIAN_NO_FORK")),
    "signals": Need("the signals of Unix", lambda: hasattr(signal, "SIGSTOP")),
    "limits": Need("the module `resource`", lambda: _has_module("resource")),
    "terminal": Need("a pseudoterminal", lambda: _has_module("termios")),
    "unix files": Need("the permissions and special files of Unix", lambda: os.name == "posix"),
    "unix clocks": Need("`time.clock_gettime`", lambda: hasattr(time, "clock_gettime")),
    "unix shell": Need("a Unix shell and its tools", lambda: os.name == "posix"),
    "links": Need("symbolic links", _makes_links),
    "linux": Need("Linux", lambda: sys.platform == "linux"),
    "sandbox": Need("Linux with a working bubblewrap (`apt install bubblewrap`)", _has_sandbox),
}

_FOLDERS = {
    "service/etcd": ("replicas",),
}


@cache
def _is_met(name):
    return NEEDS[name].is_met()


def why_skipped(names):
    """The reason to skip a test with some needs. Empty if this system meets them all."""
    missing = [NEEDS[name].what for name in dict.fromkeys(names) if not _is_met(name)]
    return f"needs {' and '.join(missing)}" if missing else ""


def require(*names):
    """For a helper or a fixture: skip the running test if the system lacks something."""
    if reason := why_skipped(names):
        pytest.skip(reason)


def link_or_copy(name, folder):
    """Give a folder a further name, for a test that only reads it."""
    if _is_met("links"):
        name.symlink_to(folder, target_is_directory=True)
    else:
        shutil.copytree(folder, name, ignore=shutil.ignore_patterns("__pycache__"))


def of_path(path):
    """The needs of a whole folder or file, without importing anything."""
    names = [
        n for folder, ns in _FOLDERS.items() if path.is_relative_to(TESTS / folder) for n in ns
    ]
    text = path.read_text(encoding="utf-8") if path.is_file() else ""
    for declared in re.findall(r"^pytestmark = .*mark\.needs\((.*?)\)", text, re.MULTILINE):
        names += ast.literal_eval(f"[{declared}]")
    return names
