"""What Python would run is what is checked, or the spec is refused with the place and the fix."""

import builtins
import dataclasses
import textwrap

import pytest

from ionian import Scope, SpecError, check, simulate
from ionian.language import ir, source
from ionian.language.introspection import functions, members, parse_record
from ionian.language.parsing import parser
from ionian.model_check.bounded.bmc import bmc

LOCK = """
import abc, dataclasses, enum, functools, typing
from ionian import *

class Node(Sort):
    pass

SEATS = 1

def has_room(taken: int) -> bool:
    return taken < SEATS

def always(taken: int) -> bool:
    return True

def grab(self, n: Node) -> None:
    self.has[n] = True

def logged(function):
    def wrapper(*arguments):
        return function(*arguments) or True
    return wrapper

#above
class Lock(Protocol):
    default_scope = Scope(node=2)
    SPARE = 0
    has: Map[Node, bool]
    met: History[Set[Node]]

    def init(self) -> None:
        self.has = Map({n: False for n in Node})
        self.met = Set()

    def __taken(self) -> int:
        return sum(1 for p in Node if self.has[p])

    def free(self) -> bool:
        taken = self.__taken()
        return has_room(max(0, taken - self.SPARE))

    @action("{n} takes the lock")
    def acquire(self, n: Node) -> None:
        require(self.free())
        self.has[n] = True
        self.met |= {n}

    @action
    def release(self, n: Node) -> None:
        self.has[n] = False

    @invariant
    def exclusive(self) -> bool:
        return self.__taken() <= 1
#inside
"""
GRAB = "(self, n: Node) -> None: self.has[n] = True"
NO_ROOM = "def has_room(taken: int) -> bool: return False"
ROOM = "def has_room(taken: int) -> bool: return True"


def lock(above="", inside="", below="", bases="Protocol"):
    text = LOCK.replace("#above", above).replace("#inside", textwrap.indent(inside, "    "))
    return text.replace("Lock(Protocol)", f"Lock({bases})") + below + "\n"


def mixin(body, bases="Mixin, Protocol"):
    return lock(above=f"class Mixin:\n{textwrap.indent(body, '    ')}", bases=bases)


def variant(body, bases="Lock", above=""):
    return lock(above, below=f"class Lock({bases}, variant=True):\n{textwrap.indent(body, '    ')}")


def with_value(definition, value):
    """The lock, with an invariant that compares a value."""
    return lock(definition, f"@invariant\ndef same(self) -> bool: return {value} == {value}")


BROKEN = {
    "no decorator": variant(f"def acquire{GRAB}"),
    "other parameters": variant("def acquire(self, p: Node) -> None: self.has[p] = True"),
    "invariant without decorator": variant("def exclusive(self) -> bool: return self.free()"),
    "mixin": mixin(f"@action\ndef steal{GRAB}"),
    "mixin comes last": mixin(f"@action\ndef steal{GRAB}", "Protocol, Mixin"),
    "invariant of a mixin": mixin("@invariant\ndef idle(self) -> bool: return self.free()"),
    "mixin replaces a helper": variant(
        "pass", "Lax, Lock", "class Lax:\n    def free(self) -> bool: return True"
    ),
    "mixin replaces an action": variant("pass", "Lax, Lock", f"class Lax:\n    def acquire{GRAB}"),
    "mixin with a variable": variant(
        "pass",
        "Crash, Lock",
        "class Crash:\n    up: bool\n    def init(self) -> None: super().init(); self.up = True\n"
        "    @action\n    def crash(self) -> None: self.up = False\n"
        "    @invariant\n    def alive(self) -> bool: return self.up",
    ),
    "diamond": lock(
        below=(
            f"class A(Lock): pass\nclass B(Lock, variant=True):\n    def acquire{GRAB}\n"
            "class Lock(A, B): pass"
        )
    ),
    "hook without super": lock(
        "class Quiet:\n    def __init_subclass__(cls): pass",
        f"@action\ndef steal{GRAB}",
        bases="Quiet, Protocol",
    ),
    "function twice": lock(above=ROOM),
    "function again below": lock(below=ROOM),
    "function under a condition": lock(above=f"if SEATS:\n    {ROOM}\nelse:\n    {NO_ROOM}"),
    "function by another name": lock(below="has_room = always"),
    "function with a false name": lock(above="has_room = functools.wraps(has_room)(always)"),
    "other code": lock(below="has_room.__code__ = always.__code__"),
    "constant rebound": lock(below="SEATS = 2"),
    "constant rebound in a script": lock(below="taken = SEATS = 2"),
    "constant of a subclass": variant("SPARE = 1"),
    "constant with a type": variant("SPARE: int = 1"),
    "constant of the class rebound": lock(below="Lock.SPARE = 1"),
    "builtin hidden below": lock(below="max = min"),
    "assigned in the class": lock(inside="acquire = grab"),
    "assigned in a variant": variant("acquire = grab"),
    "decorator called": lock(inside="steal = action(grab)"),
    "helper also an invariant": lock(inside="idle = invariant(free)"),
    "replaced after the class": lock(below="Lock.acquire = grab"),
    "added after the class": lock(below="setattr(Lock, 'steal', action(grab))"),
    "base changed later": lock(below="Base = Lock\nclass Lock(Base): pass\nBase.acquire = grab"),
    "class decorator": lock(
        above="def faulty(cls):\n    cls.steal = action(grab)\n    return cls\n@faulty"
    ),
    "decorator renamed": lock("from ionian import action as step", f"@step\ndef steal{GRAB}"),
    "decorators swapped": lock(
        "witness = invariant", "@witness\ndef idle(self) -> bool: return self.free()"
    ),
    "class twice": lock() + lock(inside=f"@action\ndef steal{GRAB}"),
    "two helpers of one name": lock(
        f"old = has_room\n{NO_ROOM}\nnew, has_room = has_room, old",
        "@invariant\ndef same(self) -> bool: return old(0) == new(0)",
    ),
    "own type invariant": lock(
        inside="@invariant\ndef type_invariant(self) -> bool: return self.free()"
    ),
}
SOUND = {
    "plain": lock(),
    "mixin of any Python": mixin(
        "title: str = 'a lock'\nverbose: bool\nhas: dict\n@property\ndef size(self): return 1\n"
        "def describe(self, *more): print(self)\ndef __repr__(self): return 'lock'"
    ),
    "abstract base": lock(
        "class Api(abc.ABC):\n    @abc.abstractmethod\n    def free(self): ...",
        bases="Api, Protocol",
    ),
    "generic": lock("T = typing.TypeVar('T')", bases="Protocol, typing.Generic[T]"),
    "class wins over its mixin": mixin(f"@action\ndef acquire{GRAB}"),
    "private helpers are apart": lock(
        below="class Other(Lock):\n    def __taken(self) -> int: return 2\nLock = Other"
    ),
    "fixed below": lock(above="SEATS = 2", below="SEATS = 1"),
    "deleted": lock(inside=f"@action\ndef steal{GRAB}", below="del Lock.steal"),
    "decorator that returns its function": lock(f"@typing.final\n{NO_ROOM}"),
    "unused attribute": lock(inside="describe = lambda self: 'lock'"),
    "switch": lock("CAREFUL = True", "@invariant\ndef careful(self) -> bool: return CAREFUL"),
    "record twice": with_value(
        "@record\nclass R:\n    a: Node\n@record\nclass R:\n    b: bool", "R(True).b"
    ),
    "record with a method": with_value(
        "@record\nclass R:\n    b: bool\n    def __str__(self): return 'r'", "R(True)"
    ),
    "sort that sorts": lock("Node.__lt__ = lambda a, b: a.number < b.number"),
    "frozen dataclass": with_value(
        "@dataclasses.dataclass(frozen=True)\nclass R:\n    b: bool", "R(True)"
    ),
    "enumeration of numbers": with_value("class E(enum.IntEnum):\n    A = 1", "E.A"),
}
EQUAL = "    def __eq__(self, other): return False  # here"
REFUSED = {
    "uses names of the function around it": lock(
        below="has_room = functools.wraps(has_room)(logged(has_room))"
    ),
    "`steal` runs `wrapper`": mixin(f"@logged\n@action\ndef steal{GRAB}"),
    "`init` runs `wrapper`": variant("@logged\ndef init(self) -> None: super().init()"),
    "`acquire` runs `wrapper`": lock(below="Lock.acquire = logged(Lock.acquire)"),
    "is a lambda": lock(below="Lock.free = lambda self: True  # here"),
    "Python finds None": variant("exclusive = None  # here"),
    "Python finds a `partialmethod`": lock(
        inside="steal = action(functools.partialmethod(grab))  # here"
    ),
    "Python finds a `staticmethod`": lock(below="Lock.free = staticmethod(always)  # here"),
    "would hide the @invariant": variant(
        "@witness\ndef exclusive(self) -> bool: return True  # here"
    ),
    "would replace the method": lock(below=f"class Lock(Lock):\n    def acquire{GRAB}  # here"),
    "belongs to no class": lock(below="@invariant  # here\ndef idle(self) -> bool: return False"),
    "`__setattr__` changes": mixin("def __setattr__(self, name, value): pass  # here"),
    "uses the name `holds`": mixin("def holds(self, *arguments): return True  # here"),
    "hides the variable `has`": lock(below="Lock.has = property(print)  # here"),
    "the constant `f` has a value": lock(inside="f: Constant\nf = 2  # here"),
    "`R` defines `__eq__`": with_value(f"@record\nclass R:\n    b: bool\n{EQUAL}", "R(True)"),
    "`E` defines `__eq__`": with_value(f"class E(enum.Enum):\n    A = 1\n{EQUAL}", "E.A"),
    "`T` defines `__add__`": with_value(
        "class T(Ordered):\n    def __add__(self, n): return self  # here", "T(0)"
    ),
    "is not compared by its fields": with_value(
        "@dataclasses.dataclass(frozen=True, eq=False)\nclass R:  # here\n    b: bool", "R(True)"
    ),
    "a different class named R": lock(
        "@record\nclass R:\n    b: bool\nS = R\n@record\nclass R:\n    b: bool",
        "@invariant\ndef same(self) -> bool: return R(True) == S(True)  # here",
    ),
    "`SEATS` is not a value": lock(
        inside=(
            "@action\ndef odd(self) -> None:\n    for SEATS in Node: pass\n"
            "    require(SEATS == 1)  # here"
        )
    ),
}


@pytest.mark.parametrize("name", [*BROKEN, *SOUND])
def test_the_verdict_is_that_of_the_program_that_python_runs(name, load_spec):
    protocol = load_spec({**BROKEN, **SOUND}[name]).Lock()
    expected = "violated" if name in BROKEN else "holds"
    assert check(protocol, engine="interpreter").verdict == expected
    assert bmc(protocol, 3).verdict == expected, "this engine knows only the IR"


@pytest.mark.parametrize("message", REFUSED)
def test_what_cannot_be_read_is_refused_at_its_place(message, load_spec):
    with pytest.raises(SpecError, match=f"{message}.*; .") as caught:
        load_spec(REFUSED[message]).Lock()
    line = REFUSED[message].splitlines()[caught.value.line - 1]
    assert line.endswith("# here") or "def wrapper" in line


@pytest.mark.parametrize("engine", [check, lambda p: bmc(p, 3), lambda p: simulate(p, walks=20)])
def test_a_change_after_the_protocol_was_made(engine, load_spec):
    module = load_spec(lock())
    protocol = module.Lock()
    assert engine(protocol).trace is None
    module.SEATS = 2
    assert engine(protocol).verdict == "violated"


def test_a_value_of_one_object_is_not_ignored(load_spec):
    protocol = load_spec(lock()).Lock()
    protocol.SPARE = 1
    with pytest.raises(SpecError, match="`SPARE` is set on one object"):
        check(protocol)
    del protocol.SPARE
    type(protocol).SPARE = 1
    assert check(protocol, engine="interpreter").verdict == "violated"


def test_first_is_the_least_member_and_looks_no_further(load_spec):
    lines = """@invariant
def least(self) -> bool:
    limit = Count(4)
    return first(c for c in {Count(8), Count(1)} if limit - c > 0) == 1"""
    protocol = load_spec(lock("class Count(Ordered): pass", lines)).Lock(Scope(node=2, count=9))
    assert check(protocol, engine="interpreter").verdict == bmc(protocol, 1).verdict == "holds"


def test_a_replaced_builtin_is_refused(load_spec, monkeypatch):
    cls = load_spec(lock()).Lock
    monkeypatch.setattr(builtins, "sum", lambda numbers: 0)
    with pytest.raises(SpecError, match="`sum` hides Python's built-in"):
        cls()
    monkeypatch.undo()
    assert cls().initial_states()


def test_quorums_under_another_name(load_spec):
    text = lock(
        "from ionian import Quorum as Q", "@action\ndef meet(self, q: Q[Node]) -> None: pass"
    )
    (parameter,) = load_spec(text).Lock.ir.action("meet").parameters
    assert isinstance(parameter.domain, ir.QuorumDomain)


def first_of_its_name(code, text):
    trees = functions._by_line(source.tree_of_text(code.co_filename, text))
    return next(tree for _, tree in sorted(trees.items()) if tree.name.endswith(code.co_name))


def protocols_only(cls, base):
    return [
        owner for owner in reversed(cls.__mro__) if issubclass(owner, base) and owner is not base
    ]


def without_the_last_action(cls, definitions, parse=parser._protocol):
    found = parse(cls, definitions)
    return dataclasses.replace(found, actions=found.actions[:-1])


READ_ONCE = (parse_record.Reading, "is_outdated", lambda self, cls: False)
UNDONE = {
    "no decorator": (members, "inherited_mark", lambda above: None),
    "invariant without decorator": (members, "inherited_mark", lambda above: None),
    "mixin": (members, "owners_of", protocols_only),
    "mixin replaces a helper": (members, "owners_of", protocols_only),
    "function twice": (functions, "find_tree", first_of_its_name),
    "decorator called": (parser, "_protocol", without_the_last_action),
    "constant rebound": READ_ONCE,
    "constant of the class rebound": READ_ONCE,
    "function again below": READ_ONCE,
    "builtin hidden below": READ_ONCE,
    "other code": READ_ONCE,
    "replaced after the class": READ_ONCE,
    "added after the class": READ_ONCE,
}


@pytest.mark.parametrize("name", UNDONE)
def test_the_cross_check_alone_catches_a_parser_that_reads_another_program(
    name, load_spec, monkeypatch
):
    monkeypatch.setattr(*UNDONE[name])
    cls = load_spec(BROKEN[name]).Lock
    with pytest.raises(SpecError) as caught:
        cls()
    assert caught.traceback[-1].path.name == "cross_check.py"


FOLLOWED = {
    "mixin": ("write it in Lock, with @action", lock(inside=f"@action\ndef steal{GRAB}")),
    "replaced after the class": (
        "define it once, in the class",
        lock().replace("require(self.free())", ""),
    ),
    "constant rebound": ("give it one value, above", lock().replace("SEATS = 1", "SEATS = 2")),
    "constant of the class rebound": (
        "give it one value",
        lock().replace("SPARE = 0", "SPARE = 1"),
    ),
    "function twice": ("define it once, and import", lock().replace("taken < SEATS", "True")),
}


@pytest.mark.parametrize("name", FOLLOWED)
def test_the_advice_works_even_with_such_a_parser(name, load_spec, monkeypatch):
    monkeypatch.setattr(*UNDONE[name])
    advice, followed = FOLLOWED[name]
    with pytest.raises(SpecError, match=advice):
        load_spec(BROKEN[name]).Lock()
    assert bmc(load_spec(followed).Lock(), 3).verdict == "violated"
