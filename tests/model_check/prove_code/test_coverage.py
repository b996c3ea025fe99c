"""Code that no path reaches keeps a proof open, unless it belongs to an exclusion."""

import ast
import sys
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from ionian.checks.refactors.proof import Status, summary_of
from ionian.model_check.prove_code.coverage.errors import Errors
from ionian.model_check.prove_code.coverage.exclusions import Excluded
from ionian.model_check.prove_code.coverage.names import Names
from ionian.model_check.prove_code.proving import prover, runner
from ionian.model_check.prove_code.proving.obligations import (
    Coverage,
    Obligation,
    Settings,
    run_test,
)
from ionian.model_check.prove_code.shapes.inference import guessed_shape
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.model_check.prove_code.programs import imported
from tests.model_check.prove_code.test_verdicts import tally, target

EXCLUSIONS = {
    "the start": Excluded(functions="*:Tally.__init__"),
    "sharing": Excluded(off={"shared": 0}, holders="Tally", functions="*:share_*"),
    "errors": Excluded(errors=True),
    "the import": Excluded(imports=True),
    "properties": Excluded(properties=True),
}
NEVER, HARM = "self.count < 0", "self.items.clear()"
SHARE = f"def share_all(self): {HARM}"
SAFE = "item += 1"
MODE = f"def mode(self) -> str:\n    if {NEVER}: return 'odd'  # here\n    return ''"
MODES = f"{MODE}\nMODES = (mode,)"
CHECK_MODES = "for f in MODES: assert not f(self)"
ACT = f"def act(self, shared):\n    if shared: {HARM}  # here"
BOX = "from dataclasses import dataclass\n@dataclass\nclass Box:\n    "
SUBCLASS = "class Sub(Box):\n    def __init__(self, other): super().__init__(other)"
ON = "def on(t): return t.shared"


@pytest.fixture
def prove(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))

    def prove(add="pass", more="", clear="pass", required=("add", "clear"), fresh=False):
        whole = replace(target(), coverage=Coverage(frozenset(required), EXCLUSIONS, "scope.py"))
        with tally(tmp_path, add=add, more=more, clear=clear):
            return runner.prove_all(lambda: whole, Settings(fresh=fresh))

    return prove


def named_lines(proof):
    places = [gap.place.rsplit(":", 1) for gap in proof.gaps]
    return [Path(file).read_text().splitlines()[int(line) - 1] for file, line in places]


@pytest.mark.parametrize(
    ("add", "more"),
    [
        (f"if {NEVER}:\n    {HARM}  # here", ""),
        (f"if not {NEVER}:  # here\n    item += 1", ""),
        (f"item = 1 if {NEVER} else item  # here", ""),
        (f"{NEVER} and {HARM}  # here", ""),
        (f"[{HARM} for _ in ()]  # here", ""),
        (f"later = lambda: {HARM}  # here", ""),
        (f"if {NEVER}: return {HARM}  # here", ""),
        ("item += act(self)", f"def act(self):\n    if {NEVER}: return 1  # here\n    return 0"),
        ("pass", f"class Box:\n    @property\n    def size(self): {HARM}  # here"),
        (f"if False: {HARM}  # here", ""),
        (f"try: item += 1\nexcept KeyError: {HARM}  # here", ""),
        (
            f"try:\n    fail()\n    {HARM}  # here\nexcept KeyError: pass",
            "def fail(): raise KeyError",
        ),
        (f"if {NEVER}:\n    {HARM}  # here\n    raise ValueError", ""),
        (f"if {NEVER}: raise ValueError(self.clear())  # here", ""),
        (f"if self.shared or {NEVER}: {HARM}  # here", ""),
        (f"if not self.shared and {NEVER}: {HARM}  # here", ""),
        (f"shared = self.shared\nshared = {NEVER}\nif shared: {HARM}  # here", ""),
        ("share_all(self)", f"def share_all(self):\n    if {NEVER}: {HARM}  # here"),
        (
            f"x = Box()\nx.on = self.shared\nx.on = {NEVER}\nif x.on: {HARM}  # here",
            "class Box: pass",
        ),
        (f"x = Box()\nx.shared = {NEVER}\nif x.shared: {HARM}  # here", "class Box: pass"),
        ("item += len(MODES[0](self))", f"{MODE}\nMODES = (mode,)"),
        ("for each in MODES: item += len(each(self))", f"{MODE}\nMODES = (mode,)"),
        (f"if MODES:  # here\n    {CHECK_MODES}", MODES),
        (f"if len(MODES) and bool(MODES):  # here\n    {CHECK_MODES}", MODES),
        ("for each in () or MODES: item += len(each(self))", MODES),
        ("item += len((mode if item else mode)(self))", MODE),
        (f"if Box({NEVER}).shared: {HARM}  # here", f"{BOX}shared: bool"),
        (f"x = Box(0)\nx.on = self.shared\nif Box({NEVER}).on: {HARM}  # here", f"{BOX}on: int"),
        (f"on(self)\nif Box({NEVER}).on: {HARM}  # here", f"{BOX}on: int\n{ON}"),
        (f"if Box().shared: {HARM}  # here", f"{BOX}@property\n    def shared(self): return 0"),
        (f"for each in (act,): each(self, {NEVER})", ACT),
        ("act(self)", ACT.replace("shared)", "shared=STEP - 1)")),
        (f"(lambda shared: shared and {HARM})({NEVER})  # here", ""),
        ("item += len(list(map(mode, [self]))[0])", MODE),
        ("item += use(mode, self)", f"{MODE}\ndef use(f, t): return len(f(t))"),
        ("item += len(pick()(self))", f"{MODE}\ndef pick(): return mode"),
        ("item += len(Box(mode).f(self))", f"{MODE}\n{BOX}f: object"),
        ("if (how := mode(self)) == 'x': raise ValueError\nitem += len(how)", MODE),
        ("chosen = share_all", f"{SHARE}  # here"),
        ("pass", "def unused(): return 1  # here"),
        (f"if mode(self) == 'odd' or item: {SAFE}", MODE),
        (f"how = mode(self)\nif how or item: {SAFE}", MODE),
        (f"if outer(self) or item: {SAFE}", f"{MODE}\ndef outer(t) -> str: return mode(t)"),
        (f"act(self, {NEVER})", ACT),
        (f"shared = {NEVER}\nact(self, shared=shared)", ACT),
        (
            f"x = Box()\nx.size\nif {NEVER}: raise ValueError(x.size)  # here",
            "class Box:\n    @property\n    def size(self): self.count = 0",
        ),
    ],
)
def test_unreached_code_is_named(prove, add, more):
    proof = prove(add, more)
    assert proof.verdict == "inconclusive"
    (line,) = named_lines(proof)
    assert line.endswith("# here")


@pytest.mark.parametrize(
    ("add", "more"),
    [
        (f"if {NEVER}:\n    why = f'{{len(self.items)}}'\n    raise ValueError(why)", ""),
        (f"if {NEVER}: fail(item)", "def fail(item): raise ValueError(item)"),
        (
            f"if {NEVER}: raise Bad(1)",
            "class Bad(Exception):\n    def __init__(self, x): self.x = x",
        ),
        (f"if {NEVER} and item > 3: raise ValueError", ""),
        (f"if {NEVER}:\n    if item > 3: raise ValueError", ""),
        ("assert self.count >= 0 or item", ""),
        ("if item > 0: item = 1\nelif item <= 0: item = 2", ""),
        ("if self.shared: helper(self)", f"def helper(self): {HARM}"),
        (f"is_on = self.shared > 0\nif item and is_on: {HARM}", ""),
        (
            f"if on(self): {HARM}",
            "def on(t):\n    if not t.shared: return False\n    return t.count",
        ),
        ("pass", SHARE),
        (f"x = Box()\nx.is_on = self.shared > 0\nif x.is_on: {HARM}", "class Box: pass"),
        ("pass", "def limit(): return 3\nLIMIT = limit()"),
        (f"if {NEVER}: return", ""),
        (f"if not {NEVER}:\n    if item: item += 1", ""),
        (
            "item += on(self)",
            f"def on(self):\n    if {NEVER}: return False\n    return self.count > 3",
        ),
        ("pass", "class Box:\n    @property\n    def size(self): return len(self.items)"),
        ("if fault := mode(self): raise ValueError(fault)", MODE),
        ("fault = mode(self)\nif fault: raise ValueError(fault)", MODE),
        ("for f in MODES:\n    if f(self): raise ValueError", f"{MODE}\nMODES = (mode,)"),
        (f"if not MODES: raise ValueError\n{CHECK_MODES}", MODES),
        ("act(self, self.shared)\nact(self, shared=0)", ACT),
    ],
)
def test_excluded_code_is_proved(prove, add, more):
    proof = prove(add, more)
    assert proof, str(CodeProofResult(proof))
    assert len(proof.excluded) > 1


@pytest.mark.parametrize("table", ["MODES", "MODES as OTHERS"])
@pytest.mark.parametrize("use", ["t.how = f(t)", "assert f(t)"])
def test_a_table_is_followed_into_another_module(tmp_path, table, use):
    loop = f"def use(t):\n    for f in {table.split()[-1]}: {use}"
    functions = []
    for module, text in {
        "a": f"{MODE}\nMODES = (mode,)",
        "b": f"{loop}\nfrom a import {table}",
    }.items():
        file, tree = tmp_path / module, ast.parse(text).body[0]
        file.write_text(text)
        functions.append(SimpleNamespace(name=f"{module}:{tree.name}", file=file, tree=tree))
    mode = functions[0].tree
    is_excused = mode in Errors(Names(functions)).found_in(mode)
    assert is_excused == ((table, use) == ("MODES", "assert f(t)"))


def test_the_cache_the_report_and_a_comparison_keep_the_proof_open(prove):
    prove(f"if {NEVER}: {HARM}")
    proof = prove(f"if {NEVER}: {HARM}")
    assert all(outcome.is_reused for outcome in proof.outcomes)
    text = " ".join(str(CodeProofResult(proof)).split())
    assert "no path reaches this statement to do: delete it" in text
    assert "no stated limit explains the unreached code in 1 line checked: " in text
    assert summary_of(proof).status is Status.OPEN


def test_a_part_of_a_proof_only_lists_unreached_lines(prove):
    proof = prove(f"if {NEVER}: {HARM}", required=("add", "clear", "another"))
    assert (proof.verdict, proof.excluded) == ("proved", None)


@pytest.mark.slow
def test_blocks_that_obligations_leave_to_each_other_are_those_of_the_plain_search(
    prove, monkeypatch
):
    """Each proof has the cache of the earlier ones."""
    sign = "def sign(x):\n    if x > 0:\n        return 1\n    return 0"
    for clear in ("sign(1)", "sign(0)", "pass"):
        for add in ("sign(item)", "sign(0)", "sign(1)", "pass"):
            found = prove(add, sign, clear)
            with monkeypatch.context() as patch:
                patch.setattr(runner, "prove", lambda *given, **_: prover.prove(*given[:4]))
                patch.setattr(runner.Cache, "keep", lambda *_: None)
                plain = prove(add, sign, clear, fresh=True)
            assert named_lines(found) == named_lines(plain)
            assert found.verdict == plain.verdict


LONG = "len(data) > 99"


def prove_with_a_test(tmp_path, body, add="pass"):
    """Only a test calls `parse`, with short examples, unless `add` calls it too."""

    def examples():
        for data in (b"", b"x"):
            sys.modules["tally"].parse(data)

    test = Obligation("test", 1, lambda: lambda: run_test(examples))
    coverage = Coverage(frozenset(["add", "clear", "test"]), EXCLUSIONS, "scope.py")
    whole = replace(target(), obligations=[*target().obligations, test], coverage=coverage)
    with tally(tmp_path, add=add, more="def parse(data):\n    " + body.replace("\n", "\n    ")):
        return runner.prove_all(lambda: whole, Settings())


@pytest.mark.usefixtures("prove")
@pytest.mark.parametrize(
    "body",
    [
        f"if {LONG}: return None  # here\nreturn data",
        f"if {LONG}: raise ValueError  # here\nreturn data",
        f"assert not {LONG}  # here\nreturn data",
        f"if not data or {LONG}: return None  # here\nreturn data",
        "fits = data and len(data) <= 99  # here\nreturn data if fits else None",
        "if data:\n    if len(data) <= 99: return data  # here",
        "return [n for n in data if n % 256 + 1]  # here",
    ],
)
def test_nothing_is_excluded_in_a_function_that_is_only_tested(tmp_path, body):
    for is_reused in (False, True):
        proof = prove_with_a_test(tmp_path, body)
        assert {outcome.is_reused for outcome in proof.outcomes} == {is_reused}
        (line,) = named_lines(proof)
        assert line.endswith("# here")
        assert "only tested" in proof.gaps[0].reason


@pytest.mark.usefixtures("prove")
def test_a_path_through_a_part_of_a_tested_function_excludes_nothing(tmp_path):
    body = f"if not data: return 0\nif {LONG}: return None  # here\nreturn 1"
    (line,) = named_lines(prove_with_a_test(tmp_path, body, add="parse(b'')"))
    assert line.endswith("# here")


@pytest.mark.usefixtures("prove")
def test_a_function_is_covered_by_enough_examples_or_by_paths(tmp_path):
    assert prove_with_a_test(tmp_path, "return data and len(data)")
    assert prove_with_a_test(tmp_path, "if len(data) > 0 and data: return 1\nreturn 0").gaps
    assert prove_with_a_test(tmp_path, "if data is None: return\nreturn 1", add="parse(item)")


_CLASSES = """
from dataclasses import dataclass, field
from typing import NamedTuple
class Row(NamedTuple):
    a: int
@dataclass
class Box:
    items: list = field(default_factory=list)
@dataclass
class Noisy:
    item: int = field(default_factory=lambda: ITEMS.pop())
class Base:
    def __init__(self): ITEMS.pop()
class Heir(Base): pass
"""
WITHOUT_EFFECT = [
    "return Row(t.count)",
    "return Box(t.count)",
    "found = []\nfor x in t.items: found.append(x)\nfound.sort(key=lambda x: -x)\nreturn found",
    "found = dict(t.table)\nfound[1] = 2\nreturn found",
    "total = 0\nfor x in t.items: total += x\nreturn total",
    "return query(t.next) if t.next else 0",
]
WITH_AN_EFFECT = [
    "found = t.items\nfound.append(1)",
    "found = []\nfound = t.items\nfound += [1]",
    "found = []\nfor found in t.lists: found.append(1)",
    "found = []\nmatch t.items:\n    case found: found.append(1)",
    "found = []\n[(lambda found: found.append(1))(t.items)]",
    "t = t or []\nt.append(1)",
    "def inner(): ITEMS = []\nITEMS.append(1)",
    "found = [t.items]\nfound[0].append(1)",
    "found = [t.items]\nfound[0] += [1]",
    "found = [t.items]\nfound[0][0] = 1",
    "found = list(t.items)\nfound.sort(key=t.items.remove)",
    "return list(filter(t.items.remove, [1]))",
    "return max(t.items, key=lambda x: t.items.pop())",
    "count = t.vote\ncount(1)",
    "for get in t.handlers: get()",
    "return (lambda index: index())(t.vote)",
    "match t.vote:\n    case count: count()",
    "return Noisy()",
    "return Heir()",
    "other(t)\nt.items.clear()",
]


@pytest.mark.parametrize("body", WITHOUT_EFFECT + WITH_AN_EFFECT)
def test_a_function_may_change_only_what_it_has_made(body, tmp_path):
    text = "def query(t):\n    " + body.replace("\n", "\n    ") + "\ndef other(t): query(t)\n"
    with imported(text + _CLASSES, tmp_path) as module:
        trees, file = ast.parse(text).body, module.__file__
        named = {f"{module.__name__}:{tree.name}": tree for tree in trees}
        names = Names([SimpleNamespace(name=n, file=file, tree=t) for n, t in named.items()])
        assert [*map(Errors(names).changes_nothing, trees)] == [body in WITHOUT_EFFECT] * 2


def test_a_property_has_the_effects_of_those_that_it_reads(prove):
    reads = [("a", "self.b"), ("b", "self.c"), ("c", "self.items.pop()")]
    getters = [f"    @property\n    def {name}(self): return {value}" for name, value in reads]
    assert len(prove("pass", "\n".join(["class Box:", *getters])).gaps) == 3


@pytest.mark.parametrize(
    ("member", "value", "is_pure"),
    [
        ("count = vote", "self.count()", False),
        ("pass", "self.vote", False),
        ("@property\n    def p(self): return Box.vote", "self.p(self)", False),
        ("@property\n    def p(self): self.vote()", "getattr(self, 'p')", False),
        ("def __init__(self): self.get = self.vote", "self.get()", False),
        ("@property\n    def p(self): self.vote()", "getattr(self, self.name)", False),
        ("@property\n    def p(self): return [*map(Box.vote, [self])]", "self.p", False),
        (
            "def list(self): return self.items\n    def g(s): x = s.list(); x.sort()",
            "self.g()",
            False,
        ),
        ("def __init__(self, other): other.__init__(0)", "Box(self)", False),
        (f"def __init__(self, other): other.vote()\n{SUBCLASS}", "Sub(self)", False),
        (f"def __init__(self, other): self.other = other\n{SUBCLASS}", "Sub(self)", True),
        ("p = property(vote)", "self.p", False),
        ("__contains__ = vote", "self.__contains__", False),
        ("pass", "Box.vote", False),
        ("pass", "getattr(self, 'vote')", False),
        ("def __init__(s, f): s.count = f\nclass Stats:\n    count: int", "self.count()", False),
        ("values: list[int] | None", "self.table.values()", True),
        ("def __init__(self, v: int): self.values = v", "self.table.values()", True),
        ("values = []", "self.table.values()", True),
    ],
)
def test_a_method_keeps_its_effect_under_another_name(member, value, is_pure, prove):
    box = f"class Box:\n    def vote(self): self.items.clear()\n    {member}\n"
    query = f"    @property\n    def query(self): return {value}, len(self.f())\n"
    proof = prove("pass", f"{box}{query}    def f(self): return ()")
    assert proof.gaps
    assert any("query" in line for line in named_lines(proof)) != is_pure


@pytest.mark.parametrize("name", ["update", "clear", "pop", "appendleft", "remove", "subtract"])
def test_a_method_may_have_the_name_of_the_one_that_it_calls(name, prove):
    box = f"class Box:\n    def {name}(self): self.items.{name}()\n"
    proof = prove("pass", f"{box}    @property\n    def query(self): return self.{name}()")
    assert any("query" in line for line in named_lines(proof))


def test_a_property_has_the_effects_of_a_method_with_a_harmless_name(prove):
    methods = "    def get(self): self.n = 1\n    @property\n    def a(self): return self.get()\n"
    assert (
        len(
            prove(
                "pass", f"class Box:\n{methods}    @property\n    def b(self): return self.a"
            ).gaps
        )
        == 3
    )


@pytest.mark.parametrize("test", ["", " if a"])
def test_only_a_comprehension_without_a_filter_may_unpack_lists(test, prove):
    proof = prove(f"sum(a + b for a, b in [[1, item], [2, 3]]{test})")
    assert ("unpack only tuples" in str(proof.doubts)) if test else not proof.doubts


@pytest.mark.parametrize("line", ["self.last = last", "self.n, self.last = 0, last"])
def test_a_field_has_the_type_of_its_parameter(line, tmp_path):
    text = f"class Seen:\n    def __init__(self, last: bytes | None): {line}\n"
    with imported(f"{text}def forget(other): other.last = 0", tmp_path) as module:
        assert guessed_shape(module.Seen, "last", None, ()).fits(b"x")


LOOP = "for x in {}: assert x"
EACH = f"NONE = []\ndef each(xs):\n    {LOOP.format('xs')}"


@pytest.mark.parametrize(
    ("add", "more", "is_proved"),
    [
        (f"if NONE:\n    {LOOP.format('NONE')}", "NONE = []", True),
        (f"if NONE:\n    {LOOP.format('NONE.items()')}", "NONE = {}", True),
        ("each([1])\nif NONE: each(NONE)", EACH, True),
        ("f([])", f"def f(xs):\n    if not xs: return\n    {LOOP.format('xs')}", True),
        (f"if NONE:\n    for x in NONE: {HARM}", "NONE = []", False),
        (f"if NONE:\n    {LOOP.format('self.items')}", "NONE = []", False),
        (f"if NONE:\n    {LOOP.format('NONE')}\n    {HARM}", "NONE = []", False),
        ("each([1])\nif NONE: each(self.items)", EACH, False),
        ("each([1])\nif NONE: each(NONE)", f"{EACH}\n    xs.clear()", False),
    ],
)
def test_a_guard_around_an_empty_loop_is_no_unreached_code(prove, add, more, is_proved):
    proof = prove(add, more)
    assert (proof.verdict, bool(proof.gaps)) == (
        ("proved", False) if is_proved else ("inconclusive", True)
    )
