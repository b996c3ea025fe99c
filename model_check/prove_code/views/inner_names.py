"""Finds the private classes and functions that a proof needs, after a move or a rename.

A name may be in any module of the package. `MOVED` in the view may give it a new name. If it is
nowhere, it is guessed from its kind, its traits and its position.

**No choice made here can give a false PROVED.** The code could give any of these names to any of
its objects. So the proof trusts none of them, and whatever it assumes of an object, it also claims:

- A pre-state holds objects of the class that was found, and so must the node after each call. A
  node that holds another class, or a member of another enum, is outside its shapes.
- A summary replaces only the class, function or member that was found, and its contract is about
  that same one. All other code runs as it is, or leaves the proof open.
- Another member of an enum only gives another invariant.

A name that the proof would have to trust must never be looked up here. Examples are a limit in an
assumption, and the subject of an exclusion. The trusted files derive those from public names, or
have their own constants.
"""

import importlib
import pkgutil
from collections.abc import Callable, Mapping
from contextlib import suppress
from enum import Enum
from pathlib import Path
from types import FunctionType
from typing import Any, NamedTuple

from ionian.language.errors import did_you_mean, short_path
from ionian.model_check.prove_code.code.allowed_classes import is_python, is_special
from ionian.model_check.prove_code.values.signals import Guess, Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.file import EDIT_THE_VIEW, SECTION, Line, read_view
from ionian.model_check.shared.words.wording import listed
from ionian.type_hints import annotation_texts


class Like(NamedTuple):
    """How to recognize a renamed class, function or constant: what the shipped one is like."""

    kind: type
    traits: str = ""
    """Some of its `_traits`, with spaces between. A guess must have half of them."""

    def share_in(self, thing: object) -> float:
        """How many of the traits a thing has, from 0 to 1."""
        wanted = set(self.traits.split())
        return len(wanted & _traits(thing)) / len(wanted) if wanted else 1


def _traits(thing: object) -> set[str]:
    """The members of a class, the types and the names in a function, a position, or a value."""
    if isinstance(thing, type):
        return set(dir(thing))
    if isinstance(thing, FunctionType):
        types = "->".join(annotation_texts(thing).values())
        return {types.replace(" ", ""), *thing.__code__.co_names}
    if isinstance(thing, Enum):
        return {str(list(type(thing)).index(thing))}
    return {repr(thing).replace(" ", "")}


def _last(key: str) -> str:
    return key.rpartition(".")[2]


class InnerNames:
    """The inner names of a package, as its view and the guesses give them."""

    def __init__(self, view: Path, package: str) -> None:
        self.package = package
        self._view = short_path(str(view))
        root = importlib.import_module(package)
        self._public = [getattr(root, name) for name in root.__all__]
        self._globals = {
            f"{module.name.removeprefix(f'{package}.')}.{name}": value
            for module in pkgutil.walk_packages(root.__path__, f"{package}.")
            for name, value in vars(importlib.import_module(module.name)).items()
        }
        self._problem: Undecided | None = None
        self.lines: dict[str, Line] = {}
        """`MOVED`, when the proof was imported."""
        try:  # its imports may need the names that are still to be found
            self.lines = read_view(view, package, lambda _: object).moved
        except Undecided as problem:  # this matters here only if a name is missing
            self._problem = problem
        self.found: dict[str, str] = {}
        """For each name of the proof: that of the code, with its module. Empty if it is missing."""
        self.guesses: list[Guess] = []

    def get(self, name: str) -> Any:
        """The global with a name of the proof, or with any other one. None if there is none."""
        named = (key for key in self._globals if _last(key) == name)
        return self._globals.get(self.found.get(name) or next(named, ""))

    def find(self, **wanted: Like) -> None:
        """Find classes, functions and constants, for `get`."""
        self._find("", wanted, self._globals)

    def members(self, owner: str, sample: Callable[[], object], **wanted: Like) -> dict[str, str]:
        """The present names of some members of a class. A sample object shows its fields."""
        if (cls := self.get(owner)) is None:
            return {name: name for name in wanted}
        among = {name: value for base in cls.__mro__[::-1] for name, value in vars(base).items()}
        among |= getattr(cls, "__members__", {})
        with suppress(Exception):  # a contract reports an error of the constructor
            among |= fields_of(sample())
        self._find(f"{owner}.", wanted, among)
        return {name: self.found[f"{owner}.{name}"] for name in wanted}

    def _find(self, prefix: str, wanted: Mapping[str, Like], among: Mapping[str, Any]) -> None:
        among = {key: value for key, value in among.items() if not is_special(_last(key))}
        keys = {name: self._named(prefix + name, like, among) for name, like in wanted.items()}
        for name in [name for name in wanted if not keys[name]]:
            taken = [*self._public, *[among[key] for key in keys.values() if key]]
            keys[name] = self._guessed(prefix + name, wanted[name], among, taken)
        for name, key in keys.items():
            own = getattr(among.get(key), "__name__", "")  # the code calls a method by that name
            self.found[prefix + name] = own if key and among.get(own) is among[key] else key

    def _named(self, label: str, like: Like, among: Mapping[str, object]) -> str:
        line = self.lines.get(label)
        name = line.value if line else _last(label)
        keys = [key for key in among if name in (key, _last(key))]
        if line and not (keys := [key for key in keys if isinstance(among[key], like.kind)]):
            others = [_last(key) for key in among if isinstance(among[key], like.kind)]
            reason = f"`{label}` is not `{name}`: the code has no such name of the same kind"
            _stop(Undecided(reason + did_you_mean(name, others), EDIT_THE_VIEW, line.place))
        return max(keys, key=lambda key: like.share_in(among[key]), default="")

    def _guessed(self, label: str, like: Like, among: Mapping[str, Any], taken: list[Any]) -> str:
        shares = {
            key: like.share_in(thing)
            for key, thing in among.items()
            if isinstance(thing, like.kind) and not any(thing is each for each in taken)
            if not (callable(thing) and is_python(thing.__module__))
        }
        key = max(shares, key=shares.__getitem__, default="")
        if shares.get(key, 0) < 1 / 2:
            return ""
        name = _last(key)
        owner = self.get(label.rpartition(".")[0]) or among[key]
        line = f'put "{label}": "{name}" into MOVED in {self._view}'
        advice = f"if it is, {line}; otherwise put the right name there"
        cls = owner if isinstance(owner, type) else object
        self.guesses.append(Guess(cls, name, f"`{name}`, which resembles it", label, advice=advice))
        return key

    def demand(self, *needed: str) -> None:
        """Stop the import if one of these names is missing; without any, if some name is."""
        missing = [label for label, key in self.found.items() if not key]
        if set(missing) & set(needed or missing):
            reason = f"the code no longer has {listed(missing)}, which the proof needs"
            lines = [
                "MOVED = {",
                *[f'    "{each}": "...",  # its new name' for each in missing],
                "}",
            ]
            advice = f"complete these lines in the view; see {SECTION}"
            _stop(self._problem or Undecided(reason, advice, self._view, "\n".join(lines)))


def _stop(doubt: Undecided) -> None:
    """End the import of the proof with this doubt, as an ImportError.

    The refinement tests import the proof too. They catch an Exception, and continue.
    """
    raise ImportError(f"{doubt.place}: {doubt.reason}") from doubt
