"""Loads a student's file, and finds its unfinished handlers."""

import ast
import inspect
import re
import reprlib
import sys
import traceback
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from pathlib import Path
from types import FrameType, FunctionType, ModuleType

from ionian.conformance.labs.helper_modules import HelperModules
from ionian.conformance.labs.stages import FIRST_STAGES, Stage
from ionian.conformance.own_raft.limits import limits_refused
from ionian.conformance.own_raft.output import NodeOutput, Transcript
from ionian.errors import IonianError
from ionian.language.errors import short_path, shown_place
from ionian.language.source import read_text
from ionian.model_check.shared.words.wording import listed

_MODULE = "lab_solution"


class Solution:
    """A student's file. It is read afresh, so a teacher can grade many in one process."""

    def __init__(self, path: Path) -> None:
        self.file = str(path.absolute())
        self.name = short_path(self.file)
        self.module = ModuleType(_MODULE)
        self.module.__file__ = self.file
        self._helpers = HelperModules(path.absolute(), self.module)
        self.late_fields: set[str] = set()
        """The fields of Paxos roles that a handler has created in some run."""
        self._first_values: dict[str, str] = {}
        try:
            path.read_bytes()
            self.tree = ast.parse(read_text(self.file), self.file)
            self._code = compile(self.tree, self.file, "exec", dont_inherit=True)
        except OSError as error:
            fix = "name the file with your handlers, such as my_raft.py"
            raise IonianError(f"{self.name} cannot be read: {error.strerror}; {fix}") from None
        except SyntaxError as error:
            raise IonianError(f"{self.name}:{error.lineno or 1}: {error.msg}") from None
        except (ValueError, RecursionError) as error:
            raise IonianError(f"{self.name} is not a Python program: {error}") from None

    @contextmanager
    def imported(self) -> Iterator[None]:
        """Dataclasses and pickle look the module up by its name. Raises IonianError."""
        sys.modules[_MODULE] = self.module
        try:
            with self._helpers.importable():
                with self.errors_reported():
                    exec(self._code, vars(self.module))
                self._first_values = self._shared_values()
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
                raise self.described(error) from None

    def described(self, error: BaseException) -> IonianError:
        """An error of the student's code, with its line."""
        frames = self.frames_of(error)
        place = shown_place(frames[-1].filename, frames[-1].lineno or 1) if frames else self.name
        return IonianError(f"{place}: {type(error).__name__}: {error}")

    @property
    def files(self) -> list[str]:
        """This file, and the student's other files that it has imported."""
        helpers = (getattr(each, "__file__", None) for each in self._helpers.modules().values())
        return [*dict.fromkeys([self.file, *filter(None, helpers)])]

    def frames_of(self, error: BaseException) -> list[traceback.FrameSummary]:
        """The student's part of a traceback."""
        frames, files = traceback.extract_tb(error.__traceback__), self.files
        return [frame for frame in frames if frame.filename in files]

    def place_in(self, innermost: FrameType) -> str:
        """The student's line that a stack is executing."""
        files = self.files
        for frame, line in traceback.walk_stack(innermost):
            if frame.f_code.co_filename in files:
                return shown_place(frame.f_code.co_filename, line or frame.f_code.co_firstlineno)
        return self.name

    def uses_of(self, fields: Collection[str], access: type[ast.expr_context]) -> dict[str, str]:
        """The first line that reads, or writes, each of some fields."""
        found: dict[str, str] = {}
        for file in (file for file in self.files if file.endswith(".py")):
            tree = ast.parse(read_text(file))
            uses = [node for node in ast.walk(tree) if isinstance(node, ast.Attribute)]
            for use in sorted(uses, key=lambda use: use.lineno):
                if use.attr in fields and isinstance(use.ctx, access):
                    found.setdefault(use.attr, shown_place(file, use.lineno))
        return found

    def shared_state(self) -> str:
        """A sentence about the values outside the nodes that the runs have changed, or ""."""
        now = self._shared_values()
        changed = [name for name in now if now[name] != self._first_values.get(name)]
        fix = "create a node's own state in the body of `__init__`"
        return f"all nodes share {listed(changed)}, which they change; {fix}" if changed else ""

    def _shared_values(self) -> dict[str, str]:
        found: dict[str, object] = {}
        for module in (self.module, *self._helpers.modules().values()):
            for name, value in vars(module).items():
                found[f"`{name}`"] = value
                if isinstance(value, type) and value.__module__ == module.__name__:
                    found |= {f"`{name}.{field}`": each for field, each in vars(value).items()}
        for name, value in [*found.items()]:
            if isinstance(value, FunctionType):
                found[f"a default argument of {name}"] = [value.__defaults__]
        return {
            name: reprlib.repr(value)
            for name, value in found.items()
            if isinstance(value, list | dict | set | int) and not re.fullmatch("`.*__`", name)
        }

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
