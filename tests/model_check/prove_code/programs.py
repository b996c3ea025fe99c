"""Small programs for the engine: written to a file, then run on symbolic values."""

import copy
import importlib.util
import itertools
import sys
import textwrap
from contextlib import contextmanager
from dataclasses import dataclass

from ionian.model_check.prove_code import shapes
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.paths.inputs import solve
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.proving.replays import plain_form
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.lists import items_of
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import PathEnd, Unanswered, Undecided
from ionian.model_check.prove_code.values.tables import members_of
from ionian.model_check.prove_code.values.terms import all_of, not_
from ionian.model_check.prove_code.values.writes import ConstantChanges

KEYS = (1, 2, 3)
_numbers = itertools.count()


@contextmanager
def imported(text, folder, name=""):
    """A module with this text."""
    file = folder / f"program_{next(_numbers)}.py"
    file.write_text(textwrap.dedent(text))
    spec = importlib.util.spec_from_file_location(name or file.stem, file)
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
        yield module
    finally:
        del sys.modules[spec.name]


@dataclass(frozen=True)
class Maybe:
    """An argument that is a number or None."""

    value: int | None


def _pinned(name, value, pin=None):
    """A symbolic value that only the solver knows to be this one."""
    if isinstance(value, Maybe):
        found = shapes.Optional(shapes.NUMBER).any(name)
        facts = [same(found, value.value)]
    elif isinstance(value, list):
        found = shapes.ListOf(shapes.NUMBER).any(name)
        items = items_of(found)
        facts = [items.size == len(value), *[items.read(i) == x for i, x in enumerate(value)]]
    elif isinstance(value, set):
        found = shapes.SetOf(KEYS).any(name)
        facts = [present == (key in value) for key, present in members_of(found).items()]
    elif isinstance(value, dict):
        found = shapes.DictOf(KEYS, shapes.NUMBER).any(name)
        entries = entries_of(found)
        facts = [all_of(c == (k in value), x == value.get(k, 0)) for k, (c, x) in entries]
    else:
        found = now.run.new(name, type(value))
        facts = [found == value]
    (pin or now.run.assume)(all_of(*facts))
    return found


@dataclass(frozen=True)
class Result:
    """What a path returns, or the class of its error."""

    value: object
    is_the_only_one: bool = True


def in_cpython(function, arguments):
    given = [a.value if isinstance(a, Maybe) else copy.deepcopy(a) for a in arguments]
    try:
        return Result(plain_form(function(*given)))
    except Exception as error:
        return Result(type(error))


def on_paths(function, arguments, joins=False):
    """The results of all possible paths. None if the engine does not model the program.

    With joins, the arguments get their values only after the call. Otherwise nothing would fork.
    """
    results, search = [], Search(30, "", joins=joins)
    with Program(function.__module__).rewritten():
        for path in itertools.islice(search.paths(), 40 if joins else None):
            with running(path):
                pins = []
                pin = pins.append if joins else None
                try:
                    given = [_pinned(f"argument {i}", a, pin) for i, a in enumerate(arguments)]
                    value = hooks.callee(function)(*given)
                except PathEnd:
                    continue
                except ConstantChanges:
                    value = Undecided
                except (Undecided, Exception) as error:
                    value = type(error)
                path.define(all_of(*pins))
                if not path.is_possible():
                    continue
                if value is Undecided or value is Unanswered or not path.for_replay.is_exact:
                    return None
                if isinstance(value, type):
                    results.append(Result(value))
                elif solution := solve(path):  # it uses facts about indexes that no code has read
                    try:
                        results.append(_result(path, solution, value))
                    except Undecided:  # a list computes an item only when that is read
                        return None
    return None if search.scripts else results


def _result(path, solution, value):
    equalities = []

    def evaluate(term):
        plain = solution.value(term)
        equalities.append(term == plain)
        return plain

    form = plain_form(value, evaluate)
    return Result(form, not path.is_possible(not_(all_of(*equalities))))
