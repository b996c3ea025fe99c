"""Each lowered form has the results of CPython on generated inputs, and a slip is not proved."""

import ast
import random
import re
from collections import Counter
from contextlib import suppress

import pytest

from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.code.walrus import lower_walruses
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.model_check.prove_code.shapes import CONSTANT, AtLeast, ListOf
from ionian.model_check.prove_code.shapes.inference import guessed_shape
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from tests.model_check.prove_code.programs import imported, in_cpython, on_paths
from tests.model_check.prove_code.test_verdicts import tally, target


@pytest.fixture(autouse=True)
def _own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))


# --- `:=` in a comprehension

TESTS = (
    "(v := f(x)) > 1", "(v := f(x))", "not (w := f(y))", "2 > (w := f(v))", "f(v := x + y)", "f(x)",
    "v < 3", "w", "f(y) and (v := f(x))", "f(y) or (v := f(x))", "f(x) < (w := f(y))",
    "v < (v := f(x))", "(v := f(x)) and (w := f(v))", "0 < x < (v := f(y))", "(v := f(w := x))",
    "(v := v + 1)",
)  # fmt: skip
ITEMS = ("v", "(x, v)", "(v, w)", "(w := f(x)) + w", "(f(y), (w := x))", "(lambda: v)", "f(x)")
FORMS = ("[{} {}]", "{{{} {}}}", "{{{}: f(y) {}}}", "{{y: {} {}}}", "list({} {})", "({} {})")
ENDS = (
    *["return shown(a)"] * 3,
    "return shown(a), v",
    "return shown([v for x, y in xs if (v := f(y))]), shown(a)",
    "return shown((v, next(iter(a), 0) and 0, v) for x, y in xs if (v := f(y)))",
)


def random_function(chance):
    tests = " ".join(f"if {test}" for test in chance.sample(TESTS, chance.randint(0, 2)))
    item = chance.choice(ITEMS)
    made = chance.choice(FORMS).format(item, f"for x, y in xs {tests}")
    start = chance.choice(["pass", "pass", "pass", "v = w = 1"])
    return f"def run(xs, f, shown):\n    {start}\n    a = {made}\n    {chance.choice(ENDS)}\n"


def observed(tree, pairs):
    """The result or the error, and the calls in their order."""
    calls = []
    names = {}
    exec(compile(tree, "<test>", "exec"), names)

    def f(value):
        calls.append(value)
        return (value * 7 + len(calls)) % 4

    def shown(values):
        items = [*values.items()] if isinstance(values, dict) else [*values]
        results = [each() if callable(each) else each for each in items]
        return sorted(results, key=repr) if isinstance(values, set) else results

    try:
        return re.sub(r"<function .*?>", "", repr(names["run"](pairs, f, shown))), calls
    except NameError:
        return NameError, calls


def test_a_walrus_keeps_its_results_and_the_order_of_effects():
    chance = random.Random(0)
    met = Counter()
    for _ in range(1500):
        text = random_function(chance)
        written = ast.parse(text)
        lowered = ast.parse(text)
        lower_walruses(lowered.body[0])
        if ast.dump(written) == ast.dump(lowered):
            continue
        met["lowered"] += 1
        pairs = [(chance.randrange(4), chance.randrange(4)) for _ in range(chance.randrange(6))]
        assert observed(lowered, pairs) == observed(written, pairs), text
    assert met["lowered"] > 200


# --- All forms, on symbolic values

HEAD = """
import copy
from dataclasses import dataclass, field
from functools import cached_property
from itertools import batched
from typing import NamedTuple

class Pair(NamedTuple):
    a: int
    b: int

@dataclass(frozen=True)
class Span:
    low: int
    high: int
    more: object = ()

    @cached_property
    def ends(self): return (self.low, self.high) if self.low < self.high else (self.high,)
    @cached_property
    def width(self): return self.ends[-1] - self.ends[0]
    @cached_property
    def extra(self): return len(self.more)
    @cached_property
    def listed(self): return [self.low]
    @cached_property
    def turned(self): return Span(self.high, self.low)

@dataclass
class Backoff:
    ticks: int
    refusals: int = 0
    seen: list[int] = field(default_factory=list)

    def pause(self):
        self.refusals += 1
        return self.ticks * self.refusals
"""
MODELLED = [
    "return [v for x in xs if (v := x - a) > 0]",
    "return [(x, v, w) for x in xs if x > a and (v := x + b) < 9 if (w := v - 1)]",
    "return any((v := x - a) > 0 and v < b for x in xs)",
    "return [page[0] + page[-1] + len(page) for page in batched(xs, 2)]",
    "return [page[-1] for page in batched(range(a, b + 3), n=3, strict=False)]",
    "return list(batched((a, b, a), 2))",
    "return list(batched((a, b, a), 2, strict=True))",
    "return list(batched(xs, 0))",
    "s = Span(a, b)\nreturn s.width, s.ends, s.width, s == Span(a, b), s.turned.ends",
    "s = Span(a, b, xs)\nxs.append(a)\nreturn s.width",
    "return Span(a, b, tuple(xs)).extra",
    "o = Backoff(a)\no.pause()\nreturn o.pause(), o.seen",
    "return copy.replace(Span(a, b), low=0).width, tuple(copy.replace(Pair(a, b), b=1))",
]
CACHES_THAT_SHOW = [
    "s = Span(a, b, xs)\nn = s.extra\nxs.append(a)\nreturn n, s.extra",
    "s = Span(a, b, (xs,))\nreturn s.extra",
    "s = Span(a, b)\ns.listed.append(b)\nreturn s.listed",
    "s = Span(a, b)\nn = s.width\nobject.__setattr__(s, 'low', 0)\nreturn n, s.width",
    "s = Span(a, b)\nn = s.width\ns.__init__(0, 9)\nreturn n, s.width",
    "s = Span(a, b)\nreturn s.turned is s.turned",
    "s = Span(a, b)\nreturn s.ends is s.ends",
    "@dataclass(frozen=True)\nclass Late(Span):\n def __post_init__(self):\n"
    "  object.__setattr__(self, 'low', self.width)---return Late(a, b).width",
    "@dataclass(frozen=True)\nclass Given(Span):\n def __post_init__(self):\n"
    "  object.__setattr__(self, 'width', 1)---return Given(a, b).width",
    "@dataclass(frozen=True)\nclass Taking(Span):\n @cached_property\n"
    " def last(self): return self.more.pop()---s = Taking(a, b, xs)\nreturn s.last, s.last",
    "class Plain(Span): pass---return Plain(a, b).width",
    "@dataclass(frozen=True, slots=True)\nclass Slotted:\n @cached_property\n"
    " def one(self): return 1---return Slotted().one",
]


def module_of(program, folder):
    outside, _, body = program.rpartition("---")
    body = body.replace("\n", "\n    ")
    return imported(f"{HEAD}\n{outside}\ndef run(a, b, xs):\n    {body}\n", folder)


@pytest.mark.parametrize("program", MODELLED)
def test_a_path_has_the_result_of_cpython(program, tmp_path):
    chance = random.Random(program)
    with module_of(program, tmp_path) as module:
        for length in (0, 3, 4):
            numbers = [chance.randrange(6) for _ in range(length + 2)]
            given = (*numbers[:2], numbers[2:])
            assert on_paths(module.run, given) == [in_cpython(module.run, given)], given


@pytest.mark.parametrize("program", CACHES_THAT_SHOW)
def test_a_cache_that_could_show_is_refused(program, tmp_path):
    with module_of(program, tmp_path) as module, suppress(Undecided):
        assert on_paths(module.run, (2, 7, [4, 5])) is None


def test_a_cache_is_no_field_and_works_again_after_a_proof(tmp_path):
    with module_of("pass", tmp_path) as module:
        span = module.Span(1, 4)
        outline = Program(module.__name__).outline
        with Program(module.__name__).rewritten():
            assert span.listed is span.listed
        assert span.turned is span.turned
        assert [*fields_of(span)] == ["low", "high", "more"]
        assert Program(module.__name__).outline == outline


WRITTEN = """
class Written:
    def __init__(self, ticks):
        self.first = ticks
        self.count = 0
        self.all: list[int] = []
    def pause(self): self.count += 1
"""


def test_a_dataclass_gets_the_shapes_of_a_written_constructor(tmp_path):
    with module_of(f"{WRITTEN}---pass", tmp_path) as module:
        shapes = [
            [guessed_shape(type(each), *field, ()) for field in fields_of(each).items()]
            for each in (module.Backoff(3), module.Written(3))
        ]
    kinds = [type(CONSTANT), AtLeast, ListOf]
    assert [[*map(type, each)] for each in shapes] == [kinds, kinds]


# --- Proofs. A correct `add` adds 0 to `count` here.


@pytest.mark.slow
@pytest.mark.parametrize(
    ("add", "right", "slip"),
    [
        ("self.count += any(v <= 0 for x in self.items if (v := x - item) > 0)", "> 0", ">= 0"),
        ("self.count += any(len(page) > 4 for page in batched(self.items, 4))", "> 4", "> 3"),
        ("self.count += any(p[-1] >= item for p in batched(range(item), 4))", "item for", "1 for"),
        ("self.count += Span(item, item + 2).width - 2", "item + 2", "2"),
        ("o = Backoff(1); o.pause(); self.count += o.pause() - 2", "o.pause(); ", ""),
    ],
)  # fmt: skip
def test_only_the_correct_form_is_proved(add, right, slip, tmp_path):
    for text, verdict in ((add, "proved"), (add.replace(right, slip), "refuted")):
        with tally(tmp_path, add=text, more=HEAD):
            assert prove_all(target, Settings(fresh=True)).verdict == verdict


@pytest.mark.slow
@pytest.mark.parametrize(
    ("constant", "read"),
    [
        ("functools.partial(max, first())", "EXTRA.args[0]"),
        ("functools.partial(max, key=first())", "EXTRA.keywords['key']"),
        ("functools.cache(max); EXTRA.n = first()", "EXTRA.n"),
        ("typing.NewType('N', int); EXTRA.n = first()", "EXTRA.n"),
        ("typing.ParamSpec('P'), str.upper, operator.methodcaller('f'), first()", "EXTRA[-1]"),
    ],
)
def test_no_constant_turns_off_the_cache_or_hides_a_change_from_it(constant, read, tmp_path):
    def prove(first):
        more = f"import operator, typing\ndef first(): return {first}\nEXTRA = {constant}"
        with tally(tmp_path, add=f"self.count += {read}", more=more):
            return prove_all(target, Settings())

    assert prove(0).verdict == "proved"
    assert all(outcome.is_reused for outcome in prove(0).outcomes)
    assert prove(1).verdict == "refuted"
