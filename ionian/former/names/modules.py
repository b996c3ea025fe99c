"""Reads the tables of former names: `moved.py`, `renamed.py` and `dissolved.py`."""

from __future__ import annotations

from ionian.former.names.dissolved import DISSOLVED
from ionian.former.names.moved import MOVES
from ionian.former.names.renamed import LOST_NAMES, WITH_MAXIMA


def _present_names(words: str) -> dict[str, str]:
    pairs = (word.partition("=") for word in words.split())
    return {former: present or former for former, _, present in pairs}


def _places(homes: dict[str, str]) -> dict[str, str]:
    return {
        former: f"ionian.{home}:{present}" if home else f":{present}"
        for home, words in homes.items()
        for former, present in _present_names(words).items()
    }


MOVED = {
    f"{package}.{former}": f"{home}.{present}" if home else present
    for package, homes in MOVES.items()
    for home, words in homes.items()
    for former, present in _present_names(words).items()
}
"""The present name of each module that has moved. Both names are without `ionian.`."""

SPLIT = {
    f"ionian.{module}": tuple(f"ionian.{home}" for home, words in homes.items() if "*" in words)
    for module, homes in LOST_NAMES.items()
    if "*" in _places(homes)
}
"""The modules that have taken over some names of a present one."""

RENAMED = {
    f"ionian.{module}": {name: place for name, place in _places(homes).items() if name != "*"}
    for module, homes in LOST_NAMES.items()
}
"""The former names in a present module. Each is now `module:name`, or `:name` in the same one."""

for _module in WITH_MAXIMA:
    RENAMED.setdefault(f"ionian.{_module}", {})

# The table cannot name a module, or a name of `ionian` itself.
RENAMED["ionian.impl.latency"]["study"] = "ionian.impl.latency.study"
_NOW_PUBLIC = ("Result", "Simulation", "Trace", "assert_holds", "check", "simulate", "state_graph")
RENAMED["ionian.model_check"] = {name: f"ionian:{name}" for name in _NOW_PUBLIC}

IN_IONIAN = {
    "main": "ionian.__main__",
    "check_packages": "ionian.former",
    "assert_progress": "ionian.report.assertions.proofs",
}
"""The former names in `ionian` itself. The script of an earlier `pip install -e` calls `main`."""

CALLABLE = {"ionian.impl.latency.study": "run_study"}
"""Modules that have the former name of one of their functions. A call goes to that function."""

_STEPS: dict[str, str] = {}
"""`MOVED`, with each former name below the present name of its package.

For `from package import module`, Python asks with the present name of the package.
"""


def remains_of(module: str) -> dict[str, str] | None:
    """The names of a dissolved module, in the form of `RENAMED`. None for any other module."""
    homes = DISSOLVED.get(module.removeprefix("ionian."))
    return None if homes is None else _places(homes)


def present_module(name: str) -> str:
    """The present name of a module, such as `ionian.spec.abstract.voting` for `spec.voting`."""
    present = ""
    for part in name.removeprefix("ionian.").split("."):
        inner = f"{present}.{part}" if present else part
        present = _STEPS.get(inner, inner)
    return name if name == "ionian" else f"ionian.{present}"


def _list_steps() -> None:
    for former in sorted(MOVED, key=lambda name: name.count(".")):  # packages before their modules
        package, _, name = former.rpartition(".")
        _STEPS[f"{present_module(package)}.{name}".removeprefix("ionian.")] = MOVED[former]


_list_steps()
