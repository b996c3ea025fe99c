"""The files that a proof reads besides the code. A change in one of them repeats the whole proof.

They are found by following imports, so a trusted file cannot get an input that is left out here.
The cache and `--against` both use them.
"""

import importlib.util
import re
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path

from ionian.folders import source_of

_ENGINE = "ionian.model_check.prove_code"
_IMPORT = re.compile(r"^ *(?:from ([\w.]+) )?import (\([^)]*\)|.*)", re.MULTILINE)
"""To parse all files would take seconds."""
_FOR_RUNS = [
    f"ionian.impl.{each}" for each in ("host", "simulation", "raft", "paxos", "multi_paxos")
]
"""`conformance/` imports these for its runs. A test shows that no obligation calls them."""


def trusted_files(sources: Iterable[str], package: str) -> dict[str, Path]:
    """By module: the engine, these modules and packages, and all that they import from Ionian.

    The package under proof is left out, because `Program` knows which of its parts a call reads.
    """
    found: dict[str, Path] = {}
    waiting = [module for source in (_ENGINE, *sources) for module in _modules_in(source)]
    while waiting:
        module = waiting.pop()
        if module in found or (file := _file_of(module)) is None:
            continue
        found[module] = file
        home = module if file.stem == "__init__" else module.rpartition(".")[0]
        skipped = _FOR_RUNS if _is_in(module, "ionian.conformance") else ()
        waiting += [each for each in imported_by(file, home) if not _is_in(each, *skipped)]
    return {name: found[name] for name in sorted(found) if not _is_in(name, package)}


def _is_in(module: str, *packages: str) -> bool:
    return any(f"{module}.".startswith(f"{package}.") for package in packages)


@cache
def _file_of(module: str) -> Path | None:
    return source_of(module) if module.startswith("ionian.") else None


def _modules_in(source: str) -> Iterator[str]:
    file = _file_of(source)
    if file is None:
        raise ImportError(f"a proof names the source {source}, which is no module of Ionian")
    yield source
    for inner in file.parent.rglob("*.py") if file.stem == "__init__" else ():
        parts = inner.relative_to(file.parent).with_suffix("").parts
        yield ".".join([source, *parts]).removesuffix(".__init__")


def imports_in(file: Path) -> Iterator[tuple[str, str]]:
    """Each module and name in a `from ... import`. A plain `import` has only the name."""
    for owner, names in _IMPORT.findall(file.read_text("utf-8", errors="replace")):
        for name in re.findall(r"([\w.*]+)(?: as \w+)?", re.sub("#.*", "", names)):
            yield owner, name


def imported_by(file: Path, package: str = "") -> Iterator[str]:
    """The modules of Ionian that a file of a package imports, also within its functions."""
    for owner, name in imports_in(file):
        start = importlib.util.resolve_name(owner, package) if package else owner
        whole = f"{start}.{name}" if owner else name
        module = whole if _file_of(whole) else whole.rpartition(".")[0]
        if _file_of(module):
            yield module
