"""The checksum of the user's code changes with what `apply` can do, and with nothing else."""

import runpy
from itertools import count

import pytest

from ionian.objects import Objects
from ionian.service.replica.machine.code_checksum import (
    NO_USER_CODE,
    checksum_of_code,
    without_data,
)

PROGRAM = '''
import abc, enum, functools, math, re
from dataclasses import dataclass, field
from typing import NamedTuple

LIMIT = 100
RATES = {"gold": 2, "plain": 1}
NAMES = frozenset({"ada", "bob", "eve"})
WORD = re.compile("[a-z]+")
cache = {"warm": 1}
handlers = {"add": lambda a, b: a + b, "sub": lambda a, b: a - b}

class Color(enum.Enum):
    RED = 1

class Point(NamedTuple):
    x: int = 7

@dataclass
class Row:
    size: int = 3
    tags: list = field(default_factory=list)

@dataclass(frozen=True)
class Config:
    factor: int

config = Config(5)

@dataclass(kw_only=True)
class Command:
    amount: int = 11
    def run(self): return self.amount + 12

def logged(function):
    @functools.wraps(function)
    def call(*arguments): return function(*arguments)
    return call

@functools.cache
def rounded(value, digits=13): return math.floor(value)

@functools.singledispatch
def cost(value): return 0
@cost.register
def _(value: int): return 14
@cost.register
def _(value: str): return 0

def unrelated(): return 15

class Table:
    def put(self): return 16

class Base[T](abc.ABC):
    @property
    def fee(self): return 17

class Machine(Base[int]):
    """It keeps accounts."""
    replicated_types = [Command]
    bonus = 18

    def __init__(self):
        self.table = Table()
        self.started = 19

    @logged
    def apply(self, command: Command) -> object:
        """Run a command."""
        # a comment
        if command.amount > LIMIT and not WORD.match(f"{command!r:>20}"):
            return getattr(self, "on_" + command)(RATES, NAMES, cache, handlers, config)
        return [rounded(cost(n)) for n in (Row(), Point(), Color.RED)], self.summary()

    def on_reset(self): return 21
    def summary(self): return self.comparable_state()
    def comparable_state(self): return 22
    def snapshot(self): return 23
    def query(self, question): return 24
    def restore(self, state): self.started = 25
'''
CHANGES = [
    ("LIMIT = 100", "LIMIT = 101"),
    ('"gold": 2', '"gold": 3'),
    ('"eve"', '"joe"'),
    ("[a-z]+", "[a-y]+"),
    ('"add": lambda a, b: a + b, "sub"', '"sub": lambda a, b: a + b, "add"'),
    ("RED = 1", "RED = 2"),
    ("int = 7", "int = 8"),
    ("int = 3", "int = 4"),
    ("default_factory=list", "default_factory=set"),
    ("Config(5)", "Config(6)"),
    ("function(*arguments)", "function(*arguments[:1])"),
    ("math.floor", "math.ceil"),
    ("and not WORD", "or not WORD"),
    ("and not WORD", "and WORD"),
    ("> LIMIT", ">= LIMIT"),
    *((str(number), "99") for number in (12, 13, 14, 16, 17, 18, 19, 20, 21, 22, 25)),
]
NO_CHANGES = [
    ("# a comment", "# another\n\n        # comment"),
    ("Run a command.", "Execute it."),
    ("It keeps accounts.", "It has rows."),
    ("import abc", "\n\nimport abc"),
    ('"warm": 1', '"warm": 2, "more": 3'),
    ("amount: int = 11", "amount: int = 0\n    note: str = ''"),
    ("-> object", "-> list"),
    *((str(number), "99") for number in (15, 23, 24)),
]
_numbers = count()


def checksum(source, folder=None, version=1):
    """Without a folder, the program has no source file."""
    if folder is None:
        names = {"__name__": __name__}
        exec(source, names)
    else:
        file = folder / f"program_{next(_numbers)}.py"
        file.write_text(source, encoding="utf-8")
        names = runpy.run_path(str(file), run_name="program")
    return checksum_of_code(names["Machine"](), version, [names["Command"]])


@pytest.mark.parametrize("has_source", [True, False])
def test_it_changes_with_the_behaviour_and_with_nothing_else(tmp_path, has_source):
    folder = tmp_path if has_source else None
    original = checksum(PROGRAM, folder)
    assert all(PROGRAM.count(old) == 1 for old, _ in CHANGES + NO_CHANGES)
    edits = CHANGES + NO_CHANGES
    assert [e for e in edits if checksum(PROGRAM.replace(*e), folder) != original] == CHANGES
    assert checksum(PROGRAM, folder, version=2) != original


def test_it_is_the_same_in_every_process_and_release_of_python(tmp_path):
    """Folders store it. With a new value, each killed node would wait after an upgrade."""
    assert checksum(PROGRAM, tmp_path) == 2352960275794553853


WITH_GETTERS = """
import fractions, string, types

STARTED = 31
RATE = fractions.Fraction(1, 32)
LIMITS = types.SimpleNamespace(daily=33)
GREETING = string.Template("34 $name")
stats = types.SimpleNamespace(calls=35)

class Command: ...

class Machine:
    def apply(self, command):
        match self:
            case Machine(balance=0):
                return self.helper(RATE, LIMITS, GREETING, stats)

    def helper(self, *values): return 36
    @property
    def balance(self): return 37
    def restore(self, state): self.total = 38
    def health(self): return STARTED + 39
"""


@pytest.mark.parametrize(
    ("edit", "ignored"),
    [
        (("", ""), [31, 35, 39]),
        (("self.helper", 'getattr(self, "hel" + "per")'), [35]),
        (("self.helper", "type(self).__dict__[command]"), [35]),
        (("class Machine:", "class Machine(string.Formatter):"), [35]),
    ],
    ids=["by name", "getattr", "__dict__", "a library's base"],
)
def test_a_method_counts_only_if_apply_can_reach_it(edit, ignored, tmp_path):
    program = WITH_GETTERS.replace(*edit)
    original = checksum(program, tmp_path)
    edited = {n: checksum(program.replace(str(n), "99"), tmp_path) for n in range(31, 40)}
    assert [n for n in edited if edited[n] == original] == ignored


def test_a_part_stays_if_only_a_constant_differs(tmp_path):
    programs = [PROGRAM, PROGRAM.replace("= 100", "= 101"), PROGRAM.replace("> LIMIT", "< LIMIT")]
    same, constant, function = (without_data(checksum(each, tmp_path)) for each in programs)
    assert same == constant != function


def test_the_loaded_code_counts_if_the_file_has_changed_since(tmp_path):
    file = tmp_path / "program.py"
    edited = PROGRAM.replace("> LIMIT", "< LIMIT")
    file.write_text(PROGRAM, encoding="utf-8")
    names = runpy.run_path(str(file), run_name="program")
    file.write_text(edited, encoding="utf-8")
    loaded = checksum_of_code(names["Machine"](), 1, [names["Command"]])
    assert loaded != checksum(edited, tmp_path)


def test_only_a_subclass_of_ionians_objects_has_one():
    class Own(Objects):
        pass

    assert checksum_of_code(Objects(), 2, ()) == NO_USER_CODE != checksum_of_code(Own(), 1, ())
