"""Loads a student's file, and finds its unfinished handlers."""

from __future__ import annotations

import ast
import inspect
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType

from ionian.conformance.labs.stages import FIRST_STAGES, Stage
from ionian.conformance.own_raft.limits import limits_refused
from ionian.conformance.own_raft.output import NodeOutput, Transcript
from ionian.spec.language.errors import IonianError, short_path, shown_place
from ionian.spec.language.source import read_text

_MODULE = "lab_solution"


class Solution:
    """A student's file. It is read afresh, so a teacher can grade many in one process."""

    def __init__(self, path: Path) -> None:
        self.file = str(path.absolute())
        self.name = short_path(self.file)
        self.module = ModuleType(_MODULE)
        self.module.__file__ = self.file
        try:
            path.read_bytes()
            self.tree = ast.parse(read_text(self.file), self.file)
            self._code = compile(self.tree, self.file, "exec", dont_inherit=True)
        except OSError as error:
            fix = "name the file with your handlers, such as my_raft.py"
            raise IonianError(f"{self.name} cannot be read: {error.strerror}; {fix}") from None
        except SyntaxError as error:
            raise IonianError(f"{self.name}:{error.lineno or 1}: {error.msg}") from None

    @contextmanager
    def imported(self) -> Iterator[None]:
        """Dataclasses and pickle look the module up by its name. Raises IonianError."""
        sys.modules[_MODULE] = self.module
        try:
            with self.errors_reported():
                exec(self._code, vars(self.module))
            yield
        finally:
            del sys.modules[_MODULE]

    @contextmanager
    def errors_reported(self) -> Iterator[None]:
        """A context for the student's code outside a run. Raises IonianError."""
        with NodeOutput("", Transcript()), limits_refused():
            try:
                yield
            except Exception as error:
                frames = self.frames_of(error)
                place = f"{self.name}:{frames[-1].lineno}" if frames else self.name
                raise IonianError(f"{place}: {type(error).__name__}: {error}") from None

    def frames_of(self, error: Exception) -> list[traceback.FrameSummary]:
        """The student's part of a traceback."""
        frames = traceback.extract_tb(error.__traceback__)
        return [frame for frame in frames if frame.filename == self.file]

    def demand_handlers(self, stage: Stage) -> None:
        """Raise IonianError for the first handler that a stage needs, and that is not written."""
        begun = [first for first in FIRST_STAGES.values() if hasattr(self.module, first.owner)]
        if begun and FIRST_STAGES[stage.lab] not in begun:
            names = ", ".join(each.name for each in (begun[0], *begun[0].later))
            found = f"{self.name} is for the {begun[0].lab} lab, which has no stage {stage.name}"
            raise IonianError(f"{found}; its stages are {names}")
        empty = {
            shown_place(self.file, node.lineno)
            for node in ast.walk(self.tree)
            if isinstance(node, ast.FunctionDef) and all(map(_is_placeholder, node.body))
        }
        for each in stage.so_far:
            owner = getattr(self.module, each.owner, None)
            for handler in each.handlers:
                name, function = f"{each.owner}.{handler}", getattr(owner, handler, None)
                if not callable(function):
                    needs = f"the stage {each.name} of the {each.lab} lab needs it"
                    raise IonianError(f"{self.name} has no method {name}, but {needs}")
                place = place_of_function(function)
                if place in empty:
                    fix = "write its body, or `pass` if it has nothing to do"
                    raise IonianError(f"{place}: {name} is unfinished; {fix}")
                if inspect.iscoroutinefunction(function) or inspect.isgeneratorfunction(function):
                    raise IonianError(f"{place}: {name} never runs; remove `async` or `yield`")


def place_of_function(function: object) -> str:
    """Its file and its first line."""
    code = getattr(getattr(function, "__wrapped__", function), "__code__", None)
    return shown_place(code.co_filename, code.co_firstlineno) if code else "an unknown place"


def _is_placeholder(statement: ast.stmt) -> bool:
    is_constant = isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)
    return is_constant or ast.unparse(statement).startswith("raise NotImplementedError")
