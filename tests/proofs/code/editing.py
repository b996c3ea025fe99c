"""Edits the text of functions in `impl` for a while, and proves some obligations in
this process.
"""

import importlib
import pkgutil
import tempfile
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from types import FunctionType

import pytest

from ionian.checks.code_proofs import subject_of
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.code.sources import codes_in, digest_of
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.proving.runner import prove_all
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


@contextmanager
def only_claims():
    """Leaves out what only PROVED needs: the reached lines, and the replays of correct paths.

    They take half of the time until a wrong path comes. Wrong code gets no further way to fail.
    """

    def is_in_the_sample(self, *_):
        self.outcome.replays = 1  # otherwise the assumptions would count as contradictory
        return False

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(prover._Prover, "_note_blocks", lambda *_: None)
        patch.setattr(prover._Prover, "_is_in_the_sample", is_in_the_sample)
        yield


def refute_calls(name, *calls, nodes=3):
    """`prove_calls` for wrong code. The whole proof runs only if the claims refute nothing."""
    with only_claims():
        proof = prove_calls(name, *calls, nodes=nodes)
    return proof if proof.refuted else prove_calls(name, *calls, nodes=nodes)


def doubts_for_any_size(name, call):
    """Why the paths for any size do not prove an obligation. It seeks no counterexample."""
    subject = subject_of(name, ANY_SIZE)
    (obligation,) = [each for each in subject.obligations if each.name == call]
    attempt = partial(prover._attempt, Program(subject.package), subject, obligation, Settings())
    with only_claims():
        doubts = attempt().doubts
    return doubts or attempt().doubts
