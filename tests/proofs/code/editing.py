"""Edits the text of functions in `impl` for a while, and proves some obligations in
this process.
"""

from __future__ import annotations

import importlib
import pkgutil
import tempfile
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from types import FunctionType

import pytest

from ionian.conformance.code_proofs import subject_of
from ionian.model_check.symbolic.code.loaded_code import Program
from ionian.model_check.symbolic.code.sources import codes_in, digest_of
from ionian.model_check.symbolic.proving import prover
from ionian.model_check.symbolic.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.symbolic.proving.runner import prove_all
from tests.conformance.mutants.quoting import requoted


@dataclass(frozen=True)
class Edit:
    """In a module of `impl`, such as `raft.log`, one string replaces another."""

    module: str
    old: str
    new: str


def _functions(text, file):
    codes = codes_in(compile(text, file, "exec", dont_inherit=True))
    is_function = 1  # the flag CO_OPTIMIZED
    return {
        c.co_qualname: c for c in codes if c.co_flags & is_function and "<" not in c.co_qualname
    }


@contextmanager
def edited(*edits):
    """The changed functions get their new bodies. New functions appear in their modules."""
    with ExitStack() as stack:
        patch = stack.enter_context(pytest.MonkeyPatch.context())
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        for name in {edit.module for edit in edits}:
            module = importlib.import_module(f"ionian.impl.{name}")
            before = text = Path(module.__file__).read_text()
            for edit in [edit for edit in edits if edit.module == name]:
                quoted, instead = requoted(text, edit.old, edit.new)
                assert text.count(quoted) == 1, f"impl.{name} must have {quoted!r} once"
                text = text.replace(quoted, instead)
            file = folder / f"{name}.py"
            file.write_text(text)
            old = _functions(before, module.__file__)
            for qualname, code in _functions(text, str(file)).items():
                if qualname not in old:
                    patch.setitem(vars(module), qualname, FunctionType(code, vars(module)))
                elif digest_of(code) != digest_of(old[qualname]):
                    function = pkgutil.resolve_name(f"{module.__name__}:{qualname}")
                    patch.setattr(getattr(function, "fget", function), "__code__", code)
        yield


def prove_calls(name, *calls, nodes=3):
    """The proof of these obligations; without any, of all that it has."""

    def load():
        subject = subject_of(name, nodes)
        own = {o.name: o for o in subject.obligations}
        return replace(subject, obligations=[own[call] for call in calls or own])

    return prove_all(load, Settings(fresh=True))


def doubts_for_any_size(name, call):
    """Why the paths for any size do not prove an obligation. It seeks no counterexample."""
    subject = subject_of(name, ANY_SIZE)
    (obligation,) = [each for each in subject.obligations if each.name == call]
    return prover._attempt(Program(subject.package), subject, obligation, Settings()).doubts
