"""How a change is injected into `impl`.

A `Replacement` wraps or replaces a function, so it survives a refactor within this function.
If a refactor removes the function, or a private name that the change uses, its test fails and says
so. A skipped test would check nothing, and a guess at the new name could inject another bug.
"""

import pkgutil
import shutil
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from types import FunctionType
from typing import Any

from tests.conformance.mutants.private_names import missing_names

REPOSITORY = Path(__file__).parents[3]


class NotApplicable(Exception):
    """A name that a bug needs is not in the core any more."""


@dataclass(frozen=True)
class Replacement:
    """A function of a package of `impl`, such as `log.Log.store`.

    `instead` is called with this function and its arguments.
    """

    name: str
    function: str
    instead: Callable[..., Any]
    nodes: int = 3
    package: str = "raft"
    rule: str = ""
    """The rule of `spec/rules/` that the bug breaks, if it was written for one."""

    @property
    def file(self) -> str:
        """The file that has the function."""
        return f"{self.function.partition('.')[0]}.py"

    def find(self) -> Any:
        """The function. Raises NotApplicable if it or another needed name is gone."""
        gone = missing_names(self.instead, self.package)
        try:
            found = pkgutil.resolve_name(f"ionian.impl.{self.package}.{self.function}")
        except AttributeError, ImportError:
            gone.insert(0, self.function)
        if gone:
            verb = "are" if gone[1:] else "is"
            problem = f"{', '.join(gone)} {verb} gone from impl/{self.package}"
            raise NotApplicable(f'{problem}; update the mutant "{self.name}" in tests/')
        return found

    @contextmanager
    def in_place(self) -> Iterator[None]:
        """Replace the function's code for a while.

        So the change also reaches modules and tables that hold the function.
        """
        function = self.find()
        original = FunctionType(
            function.__code__, function.__globals__, argdefs=function.__defaults__
        )
        original.__kwdefaults__ = function.__kwdefaults__

        def call(*arguments, _instead=self.instead, _original=original, **named):
            return _instead(_original, *arguments, **named)

        function.__code__, function.__kwdefaults__ = call.__code__, call.__kwdefaults__
        try:
            yield
        finally:
            function.__code__, function.__kwdefaults__ = original.__code__, original.__kwdefaults__


def write_mutant(mutant: Replacement, folder: Path) -> None:
    """Write a copy of `impl` with the bug to a folder. Raises NotApplicable."""
    shutil.copytree(
        REPOSITORY / "impl", folder / "impl", ignore=shutil.ignore_patterns("__pycache__")
    )
    mutant.find()
    injection = (
        "from tests.conformance.mutants.catalogue import named\n"
        f"(mutant := named({mutant.name!r}, {mutant.package!r}).in_place()).__enter__()\n"
    )
    with (folder / "impl" / "__init__.py").open("a") as file:
        file.write(injection)


def hide(monkeypatch: Any, owner: type, hidden: str) -> None:
    """To the checker, a refactor has renamed an attribute, and no view has the new name."""

    def attribute(instance, name):
        reader = sys._getframe(1).f_globals["__name__"]
        if name == hidden and reader.startswith("ionian.conformance"):
            raise AttributeError(name, name=name, obj=instance)
        return object.__getattribute__(instance, name)

    monkeypatch.setattr(owner, "__getattribute__", attribute)
    monkeypatch.setattr("ionian.conformance.oracles.former_fields.abstract", lambda node, _: node)


def seeing(name: str, value: Callable[..., Any]) -> Callable[..., Any]:
    """The function sees a wrong value in an attribute of its first argument.

    The true value comes back, unless the function assigns a new one.
    """

    def instead(original, owner, *arguments, **named):
        true, wrong = getattr(owner, name), value(owner, *arguments, **named)
        setattr(owner, name, wrong)
        result = original(owner, *arguments, **named)
        if getattr(owner, name) is wrong:
            setattr(owner, name, true)
        return result

    return instead


def setting(name: str, value: Callable[..., Any]) -> Callable[..., Any]:
    """The function ends by setting an attribute of its first argument.

    `value` is called then, with the same positional arguments.
    """

    def instead(original, owner, *arguments, **named):
        result = original(owner, *arguments, **named)
        setattr(owner, name, value(owner, *arguments))
        return result

    return instead


def keeping(*names: str) -> Callable[..., Any]:
    """The function does not change these attributes of its first argument."""

    def instead(original, owner, *arguments):
        before = {name: getattr(owner, name) for name in names}
        result = original(owner, *arguments)
        for name, value in before.items():
            setattr(owner, name, value)
        return result

    return instead


def sent_early(which: Callable[[Any], bool]) -> Callable[..., Any]:
    """For `ready`: some messages do not wait for the write."""

    def instead(original, node):
        ready = original(node)
        ready.messages += filter(which, ready.messages_after_write)
        ready.messages_after_write = [m for m in ready.messages_after_write if not which(m)]
        return ready

    return instead
