"""Measures the compiled Raft core.

It is built like `IONIAN_COMPILE=1 pip install .` builds it, but in a folder of its own.
"""

import json
import os
import shutil
import sys
import sysconfig
from importlib import util
from pathlib import Path

from benchmarks.cores import Rates
from benchmarks.page import ROOT, BenchmarkError, call


def missing() -> str:
    """Why the core cannot be built here; empty if it can."""
    lacking = [] if util.find_spec("mypyc") else ["mypyc (pip install mypy)"]
    lacking += [] if util.find_spec("setuptools") else ["setuptools (pip install setuptools)"]
    lacking += (
        [] if shutil.which("gcc") or shutil.which("cc") else ["C compiler (apt-get install gcc)"]
    )
    if not Path(sysconfig.get_path("include"), "Python.h").exists():
        lacking.append("headers of Python (apt-get install python3-dev)")
    return f"the compiled core: no {' and no '.join(lacking)}" if lacking else ""


def build(folder: Path) -> None:
    """Copy the implementation into a folder, and compile the core there.

    Raises BenchmarkError if that fails.
    """
    shutil.copytree(
        ROOT / "impl", folder / "impl", ignore=shutil.ignore_patterns("__pycache__", "*.so")
    )
    shutil.copy(ROOT / "setup.py", folder)
    command = [sys.executable, "setup.py", "-q", "build_ext", "--inplace"]
    call(command, "compiling", folder=folder, IONIAN_COMPILE="1")
    if not list((folder / "impl" / "raft").glob("core.*.so")):
        raise BenchmarkError("compiling ended without the compiled core")


def rates(folder: Path, scale: int, repeats: int) -> Rates:
    """The rates of the compiled core in a folder."""
    command = [sys.executable, "-m", "benchmarks.cores", "raft", str(scale), str(repeats)]
    return Rates(
        **json.loads(
            call(
                command,
                "the compiled core",
                folder=folder,
                PYTHONPATH=f"{folder}{os.pathsep}{ROOT}",
            )
        )
    )
