"""The prover on a small program: what it proves, what it refutes, and what it leaves open."""

import os
import sys
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from itertools import combinations
from pathlib import Path

import pytest

from ionian.model_check.prove_code.code import calls
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import (
    Invariant,
    Obligation,
    ProofTarget,
    Settings,
    call,
)
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.model_check.prove_code.shapes import CONSTANT, NUMBER, AtLeast, ListOf, Objects, Shaped
from ionian.model_check.prove_code.values.lists import length
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import any_of, number
from ionian.spec.language import IonianError
from tests.model_check.prove_code.programs import imported

TALLY = """
import functools, math, time

STEP = 1
SEEN = []
calls = 0

class Tally:
    shared = 0

    def __init__(self):
        self.limits = [3]
        self.count = 0
        self.items = []
        {init}

    def add(self, item):
        {add}
        self.items.append(item)
        self.count += STEP

    def clear(self):
        self.items, self.count = [], 0
        {clear}

{more}
"""
FIELDS = {"limits": CONSTANT, "count": AtLeast(0), "items": ListOf(NUMBER)}
COUNTS = "`count` is the number of items."


def _prepare(method, assume):
    template = sys.modules["tally"].Tally()

    def body():
        objects = Objects()
        tally = objects.any(template, FIELDS)
        now.run.assume(tally.count == length(tally.items))
        assume(tally)
        call(getattr(tally, method), *([NUMBER.any("item")] if method == "add" else []))
        now.run.observe(tally)
        objects.check(Shaped(tally, FIELDS, template))
        now.run.claim(COUNTS, tally.count == length(tally.items))

    return body


def target(assume=lambda tally: None):
    obligations = [Obligation(m, 1, partial(_prepare, m, assume)) for m in ("add", "clear")]
    return ProofTarget(
        "tally", "tally", 1, obligations, "a spec", [], "", (), (), "add a shape", ()
    )


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))


@contextmanager
def tally(folder, **parts):
    lines = {name: parts.get(name, "pass") for name in ("init", "add", "clear")}
    lines = {name: text.replace("\n", "\n        ") for name, text in lines.items()}
    with imported(TALLY.format(more=parts.get("more", ""), **lines), folder, "tally") as module:
        yield module


@pytest.fixture
def prove(tmp_path):
    def prove(load=target, settings=Settings(), **parts):
        with tally(tmp_path, **parts):
            return prove_all(load, settings)

    return prove


@pytest.mark.inside
@pytest.mark.parametrize("collect", [list, iter, tuple])
def test_each_fact_of_a_clause_is_claimed(prove, collect):
    """As a single fact, a tuple would be true whatever it holds."""
    invariant = Invariant()
    invariant.clause()(lambda tally: collect([tally.count >= 0, tally.count < 5]))
    assert prove(partial(target, invariant.claim)).verdict == "refuted"


@pytest.mark.inside
@pytest.mark.parametrize("value", [0, None])
def test_a_clause_may_end_in_any_false_value(value):
    """So does `a and b`."""
    invariant = Invariant()
    invariant.clause()(lambda _: value)
    assert [fact for _, fact in invariant.facts(None)] == [value]


@pytest.mark.inside
@pytest.mark.parametrize("joins", [False, True])
@pytest.mark.parametrize("place", ["\n    ", "\n"], ids=["in the loop", "after it"])
@pytest.mark.parametrize("size", range(3))
def test_a_loop_hides_no_length_of_its_list(prove, size, place, joins):
    add = f"for x in self.items:\n    pass{place}[0][int(len(self.items) == {size})]"
    proof = prove(lambda: replace(target(), joins=joins), add=add)
    never_runs = size == 0 and place != "\n"
    assert proof.verdict == ("proved" if never_runs else "refuted")


@pytest.mark.inside
def test_a_correct_program_is_proved(prove):
    proof = prove()
    assert (proof.verdict, bool(proof)) == ("proved", True)
    assert all(outcome.compared for outcome in proof.outcomes)


@pytest.mark.inside
@pytest.mark.parametrize(
    "add",
    [
        "if self.count == 12_345: self.count += 1",
        "if len(self.items) > 5000 and self.items[4999] == item + 7: self.items.pop()",
        "if any(x == 9 for x in self.items[2:]): del self.items[0]",
        "for x in self.items:\n    if x > item: return self.items.append(x)",
        "self.items[0]",
        "xs = self.items[:]\npairs = enumerate(xs)\nxs.append(0)\n"
        "if any(i == self.count > 30 for i, _ in pairs): self.count += 1",
        "assert item != 2**40",
        "while self.count > 3:\n    self.count -= 1\n    break",
    ],
)
def test_a_rare_bug_is_refuted(prove, add):
    proof = prove(add=add)
    assert (proof.verdict, bool(proof), proof.refuted.name) == ("refuted", False, "add")


OTHERS = "kept = [x for x in self.items if x != item]\n"
IS_SORTED = "all(a <= b for a, b in itertools.pairwise({}))"


@pytest.mark.inside
@pytest.mark.slow
@pytest.mark.parametrize(
    ("is_wrong", "verdict"),
    [
        ("item in kept", "proved"),
        ("len(kept) > len(self.items)", "proved"),
        ("kept and kept[-1] not in self.items", "proved"),
        ("not kept and any(x > item for x in self.items)", "proved"),
        ("kept and self.items[-1] not in (item, kept[-1])", "proved"),
        ("any(x in (item, 7) for x in [y for y in kept if y != 7])", "proved"),
        (f"{IS_SORTED.format('self.items')} and not {IS_SORTED.format('kept')}", "proved"),
        ("len(kept) == 2 and kept[0] > item > kept[1] and self.items[1] == item", "refuted"),
    ],
)
def test_a_filter_keeps_just_the_items_that_pass_in_their_order(prove, is_wrong, verdict):
    proof = prove(add=f"{OTHERS}if {is_wrong}: self.count += 1", more="import itertools")
    assert proof.verdict == verdict, proof.doubts


WRONG_LATER = "if {}: self.count += 1"
"""No single call from a new process shows these bugs."""
LEFT_OPEN = {
    "a global number": ("global calls\ncalls += 1", "`global calls` is not modelled"),
    "a global list": ("SEEN.append(item)", "`list.append` is not modelled"),
    "an item of a constant": ("self.limits[0] = item", "a list changes, but counts as a constant"),
    "a constant that grows": ("self.limits += [item]", "a list changes, but counts as a constant"),
    "a constant field": ("self.limits = [item]", "Tally.limits changes, but counts as a constant"),
    "a field of the class": ("Tally.shared += 1", "Tally.shared changes, but counts as a constant"),
    "a field that appears": ("self.last = item", "Tally.last changes, but counts as a constant"),
    "setattr": ("setattr(self, 'last', item)", "Tally.last changes, but counts as a constant"),
    "the object's dict": ("self.__dict__['last'] = item", "`.__dict__` is not modelled"),
    "vars": ("vars(self).update(last=item)", "`vars` is not modelled"),
    "a clock": (WRONG_LATER.format("time.time() < 0"), "`time` is not modelled"),
    "a library": (WRONG_LATER.format("math.isqrt(self.count) == 99"), "`isqrt` is not modelled"),
    "an address": (WRONG_LATER.format("id(item) == 5"), "`id` is not modelled"),
    "a float": (WRONG_LATER.format("item > 1.5"), "arithmetic with a float is not modelled"),
    "a division": (WRONG_LATER.format("item / 2 == 9"), "`/` of a symbolic int"),
    "bits": (WRONG_LATER.format("item & 64"), "`&` of a symbolic int is not modelled"),
    "a number's text": (WRONG_LATER.format("str(item) == '77'"), "`==` of a symbolic str"),
    "a formatted number": (WRONG_LATER.format("len(f'{item}') == 9"), "of a symbolic str"),
    "identity of numbers": (WRONG_LATER.format("item is self.count"), "`is` between numbers"),
    "a set of any size": (WRONG_LATER.format("len(set(self.items)) == 9"), "a set of any size"),
    "a caught TypeError": ("try: len(None)\nexcept TypeError: pass", "catches a TypeError"),
    "a caught signal": ("try: item / 2\nexcept BaseException: pass", "`/` of a symbolic"),
    "finally": ("try: item / 2\nfinally: return", "`/` of a symbolic"),
    "with": ("with open('x'): pass", "`with` is modelled only for `suppress`"),
    "an import": ("import os", "`import os` is not modelled"),
    "a loop with an effect": ("for x in self.items: self.count += x", "an unbounded loop"),
    "a lazy function in a loop": (
        "for d in (item for _ in self.items): item += d",
        "a computed iterator",
    ),
    "a list that changes in reverse": (
        "r = reversed(self.items)\nself.items.append(1)\nlist(r)",
        "while `reversed` reads",
    ),
    "identity of tuples": (
        WRONG_LATER.format("(item,) is (self.count,)"),
        "`is` between equal records",
    ),
    "recursion": ("self.add(item)", "recurses too deeply"),
    "another type": ("self.count = True", "Tally.count may hold a value outside its shape"),
}


@pytest.mark.inside
@pytest.mark.filterwarnings("ignore:'return' in a 'finally' block")  # some are about that
@pytest.mark.parametrize(("add", "reason"), LEFT_OPEN.values(), ids=LEFT_OPEN)
def test_python_without_a_model_is_inconclusive(prove, add, reason):
    proof = prove(add=add + "\nreturn" * ("= True" in add))
    assert (proof.verdict, bool(proof)) == ("inconclusive", False)
    doubt = next(iter(proof.doubts))
    assert reason in doubt.reason
    assert doubt.advice
    assert "program_" in doubt.place


EACH = (
    "class Box:\n    def __init__(self, xs):\n        self.xs = xs\n    def __iter__(self):\n"
    "        for x in self.xs:\n            yield x"
)


@pytest.mark.inside
@pytest.mark.parametrize(
    ("more", "add", "reason"),
    [
        ("def note(item, seen=[]):\n    seen.append(item)", "note(item)", "`list.append`"),
        ("def _make():\n    n = 0\n    def tick():\n        nonlocal n\n        n += 1\n"
         "    return tick\ntick = _make()", "tick()", "`nonlocal n`"),
        ("ids = iter(range(5))", "next(ids)", "is an iterator"),
        ("@functools.cache\ndef slow(n):\n    return n", "slow(1)", "`slow` is not modelled"),
        ("class Other:\n    n = 0\nother = Other()", "other.n += 1", "Other.n changes"),
        ("def helper():\n    pass", "helper.calls = 1", "helper.calls changes"),
        (EACH, "for _ in Box(self.items): item += 1", "in a generator"),
    ],
)  # fmt: skip
def test_a_hidden_state_is_inconclusive(prove, more, add, reason):
    proof = prove(more=more, add=add)
    assert proof.verdict == "inconclusive"
    assert reason in next(iter(proof.doubts)).reason


@pytest.mark.inside
def test_code_that_loops_forever_in_a_replay_gets_a_verdict(prove):
    assert prove(add="while item == 0:\n    pass\nself.count += 1").verdict == "refuted"


@pytest.mark.inside
def test_a_file_that_is_edited_during_the_proof_changes_no_verdict(tmp_path):
    with tally(tmp_path) as module:

        def edit(proof):
            Path(module.__file__).write_text("# a new line\n" + Path(module.__file__).read_text())

        assert prove_all(target, Settings(), edit).reached


@pytest.mark.inside
def test_python_without_a_model_counts_only_where_a_path_reaches_it(prove):
    proof = prove(add="if self.count < 0:\n    import os")
    assert proof
    (lines,) = proof.unreached.values()
    assert TALLY.splitlines().index("        {add}") + 2 in lines
    assert TALLY.splitlines().index("        {add}") + 1 not in lines


@pytest.mark.inside
@pytest.mark.parametrize(
    ("init", "add"),
    [
        ("self.calls = 0", "self.calls += 1\nassert self.calls > 0"),
        ("self.last: tuple[int, bool] | None = None", "self.last = item, item > 0"),
        ("self.seen = []", "self.seen.append(item)"),
        ("self.stats = {'adds': 0}", "self.stats['adds'] += 1"),
        ("self.extra = 0", "self.count += self.extra"),
        ("self.log = logging.getLogger('tally')", "self.log.warning(f'adds {item}')"),
    ],
)
def test_a_field_that_no_clause_reads_needs_no_shape(prove, init, add, caplog):
    assert prove(init=init, add=add, more="import logging")
    assert not caplog.records


@pytest.mark.inside
def test_a_claim_that_depends_on_such_a_field_is_open(prove):
    parts = {"init": "self.bonus = 0", "add": "self.count += self.bonus"}
    assert prove(**parts)
    (doubt,) = prove(**parts, clear="self.bonus = 0").doubts
    assert doubt.reason == f"no clause reads Tally.bonus, but this claim depends on it: {COUNTS}"


@pytest.mark.inside
def test_a_field_outside_its_inferred_shape_is_inconclusive_at_its_line(prove):
    (doubt,) = prove(init="self.total = 0", add="self.total = None").doubts
    assert doubt.reason == "Tally.total may hold a value outside its shape"
    assert dict(doubt.example)["holds"].startswith("Tally.total=")
    assert doubt.place.endswith(f":{TALLY.splitlines().index('        {init}') + 1}")
    assert doubt.advice == "annotate the field with the type of all its values"


@pytest.mark.inside
def test_a_field_of_another_form_refutes_nothing(prove):
    proof = prove(init="self.count = [0]", add="self.count[0] += 1\nreturn self.items.append(item)")
    assert proof.verdict == "inconclusive"
    assert [d.reason for d in proof.doubts] == ["Tally.count begins with a value outside its shape"]


@pytest.mark.inside
def test_a_field_that_is_gone_matters_only_if_the_proof_reads_it(prove, monkeypatch):
    monkeypatch.setitem(FIELDS, "hits", NUMBER)
    assert prove()
    assert prove(init="self.visits = 0", add="self.visits -= 1")
    (doubt,) = prove(partial(target, lambda tally: tally.hits), Settings(fresh=True)).doubts
    assert "has no attribute 'hits'" in doubt.reason


@pytest.mark.inside
def test_assumptions_that_contradict_each_other_prove_nothing(prove):
    proof = prove(partial(target, lambda tally: now.run.assume(tally.count < 0)))
    assert proof.verdict == "inconclusive"
    assert "no state was found that satisfies the assumptions" in next(iter(proof.doubts)).reason


@pytest.mark.inside
def test_an_assumption_hides_no_earlier_claim(prove):
    def claim_then_assume(tally):
        now.run.claim("It is small.", tally.count < 5)
        now.run.assume(tally.count < 5)

    assert prove(partial(target, claim_then_assume)).verdict == "refuted"


@pytest.mark.inside
def test_an_open_query_is_inconclusive(prove):
    def cubes(tally):
        x, y, z = (number(name, 1) for name in "xyz")
        now.run.claim("No cube is a sum of two.", x * x * x + y * y * y != z * z * z)

    proof = prove(partial(target, cubes))
    assert proof.verdict == "inconclusive"
    assert {doubt.advice for doubt in proof.doubts} == {"multiply numbers only by constants"}


@pytest.mark.inside
def test_a_query_that_takes_too_long_is_inconclusive(prove):
    def pigeons(tally):
        holes = [number(f"hole of {i}", 1, 14) for i in range(15)]
        now.run.claim("Two share a hole.", any_of(*[a == b for a, b in combinations(holes, 2)]))

    proof = prove(partial(target, pigeons), Settings(timeout=0.05))
    assert {(doubt.advice, doubt.is_open_claim) for doubt in proof.doubts} == {
        ("raise --timeout", True)
    }


@pytest.mark.inside
def test_too_many_paths_are_inconclusive(prove, monkeypatch):
    monkeypatch.setattr(prover, "MAX_PATHS", 2)
    proof = prove(add="if item > 1: return\nif item > 0: return")
    assert [doubt.reason for doubt in proof.doubts] == ["a call has more than 2 paths"]


@pytest.mark.inside
def test_a_model_that_differs_from_cpython_is_noticed(prove, monkeypatch):
    assert prove(add="item = abs(item)")
    monkeypatch.setitem(calls.__dict__, "abs", lambda value: value + 100)
    (doubt,) = prove(settings=Settings(fresh=True), add="item = abs(item)").doubts
    assert doubt.reason.startswith("a model differs from CPython: result[0].items[")


@pytest.mark.inside
def test_the_functions_get_their_own_bodies_back(tmp_path):
    with tally(tmp_path, add="import os") as module:
        code = module.Tally.add.__code__
        prove_all(target, Settings())
        assert module.Tally.add.__code__ is code


@pytest.mark.inside
def test_a_file_that_differs_from_the_running_code_is_inconclusive(tmp_path):
    with tally(tmp_path, add="self.count += 1") as module, open(module.__file__, "w") as file:
        file.write(TALLY.format(init="pass", add="pass", clear="pass", more=""))
        file.flush()
        (doubt,) = prove_all(target, Settings()).doubts
    assert "is not the source of the running `add`" in doubt.reason


# --- The cache


def _reused(proof):
    return [outcome.name for outcome in proof.outcomes if outcome.is_reused]


@pytest.mark.inside
def test_a_second_proof_repeats_only_what_a_change_reaches(prove):
    first = prove()
    second = prove(add="# a comment\npass")
    assert (_reused(first), _reused(second)) == ([], ["add", "clear"])
    assert [o.reached for o in second.outcomes] == [o.reached for o in first.outcomes]
    assert _reused(prove(clear="self.count = 0")) == ["add"]
    assert _reused(prove()) == ["add", "clear"]
    assert _reused(prove(clear="helper()", more="def helper(n=0):\n    pass")) == ["add"]
    assert _reused(prove(settings=Settings(fresh=True))) == []


@pytest.fixture
def only_objects(monkeypatch):
    """A function may compute each constant, so the cache must not need their source."""
    monkeypatch.setattr(
        "ionian.model_check.prove_code.code.loaded_code.digest_of_top_level", lambda _: ""
    )


@pytest.mark.inside
@pytest.mark.parametrize(
    ("text", "reused"),
    [
        ("Flag = {}", []),
        ("class A: Flag = {}", []),
        ("from builtins import {} as Flag", []),
        ("class A:\n @property\n def f(self) -> {}: pass", []),
        ("class A:\n @property\n def f(self): return {}", ["add", "clear"]),
        ("from builtins import {}", ["add", "clear"]),
        ("class A: '{}'", ["add", "clear"]),
    ],
)
def test_an_edit_outside_the_functions_repeats_the_proof(prove, text, reused):
    prove(more=text.format("bytearray"))
    assert _reused(prove(more=text.format("complex"))) == reused


@pytest.mark.inside
def test_another_type_of_a_field_repeats_the_proof(prove):
    prove(more="class Message: urgent: bool")
    assert _reused(prove(more="class Message: urgent: int")) == []


OPTION = "from dataclasses import dataclass, field\n@dataclass\nclass C: n: int = field({})"


@pytest.mark.inside
@pytest.mark.parametrize(
    ("text", "old", "new"),
    [
        ("Flag = {}\nclass Message: urgent: 'Flag'", "bool", "int"),
        (OPTION, "metadata={'least': 1}", "metadata={'least': 0}"),
        ("LIMITS = {}", "[[1], 2]", "[[1, 2]]"),
        ("class A: f = property()\nclass B(A):\n def {}(self): pass", "g", "f"),
        (OPTION, "metadata={}", "metadata={'is_share': True}"),
    ],
)
@pytest.mark.usefixtures("only_objects")
def test_another_declaration_repeats_the_proof(prove, text, old, new):
    prove(more=text.format(old))
    assert _reused(prove(more=text.format(old))) == ["add", "clear"]
    assert _reused(prove(more=text.format(new))) == []


STATS = "import collections\nclass Stats:\n    def __init__(self): self.adds = 0\nALL = Stats()"


@pytest.mark.inside
@pytest.mark.parametrize(
    ("first", "change", "is_used"),
    [
        ("= Stats()", "self.m.adds += 1", "self.m.adds > 70"),
        ("= collections.Counter()", "self.m[item] += 1", "self.m[5] > 70"),
        ("= collections.defaultdict(int)", "self.m['add'] += 1", "'add' in self.m"),
        (": dict[str, int] = {}", "self.m['a'] = self.m.get('a', 0) + 1", "self.m.get('a')"),
        ("= collections.deque(maxlen=9)", "self.m.append(item)", "len(self.m) == 9"),
        ("= ''", "self.m = f'{item}'", "self.m"),
    ],
)
def test_a_field_for_monitoring_may_hold_anything(prove, first, change, is_used):
    parts = {"init": f"self.m {first}", "add": change, "more": STATS}
    assert prove(**parts)
    assert not prove(**parts, clear=WRONG_LATER.format(is_used))


@pytest.mark.inside
@pytest.mark.parametrize("add", ["self.m = ALL", "self.m = self.n", "self.m.adds = None"])
def test_a_record_of_counters_has_one_owner_and_only_numbers(prove, add):
    proof = prove(init="self.m, self.n = Stats(), Stats()", add=add, more=STATS)
    assert [outcome.name for outcome in proof.proved] == ["clear"]


@pytest.mark.inside
@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({}, {"add": "self.count += 1"}),
        ({}, {"more": "STEP = 2"}),
        tuple(
            {"add": "bump(self)", "more": f"def bump(t): t.count += 1; {end}"}
            for end in ("yield", "return")
        ),
        *[
            tuple({"add": add, "more": more.format(n)} for n in (0, 1))
            for more, add in [
                ("BAD = range({})", "self.count += item in BAD"),
                ("import types\nEXTRA = types.SimpleNamespace(n={})", "self.count += EXTRA.n"),
                ("KINDS = str | [bytes, int][{}]", "self.count += isinstance(item, KINDS)"),
                ("extra = {{0: {}}}.get", "self.count += extra(0)"),
            ]
        ],
        ({"add": "len(self.items)"}, {"add": "len(self.items)", "more": "len = None"}),
        ({"add": "len(self.items)"}, {"add": "len(self.items)", "more": "def len(xs): xs.pop()"}),
        ({}, {"more": "def other(self, item): self.count += 1\nTally.add = other"}),
        (
            {"add": "self.count += hasattr(self, 'new')"},
            {"add": "self.count += hasattr(self, 'new')", "more": "Tally.new = lambda _: 0"},
        ),
        (
            {"add": "self.count += more()", "more": "def more(n=0):\n    return n"},
            {"add": "self.count += more()", "more": "def more(n=1):\n    return n"},
        ),
        (
            {"add": "self.count += more()", "more": "more = lambda: 0"},
            {"add": "self.count += more()", "more": "more = lambda: 1"},
        ),
        (
            {"add": "self.count += self.limits[0] - 3"},
            {"add": "self.count += self.limits[0] - 3", "init": "self.limits = [4]"},
        ),
        (
            {"add": "self.count += self.more", "more": "Tally.more = property(lambda _: 0)"},
            {"add": "self.count += self.more", "more": "Tally.more = property(lambda _: 1)"},
        ),
    ],
)
@pytest.mark.usefixtures("only_objects")
def test_no_earlier_proof_covers_a_change(prove, before, after):
    assert prove(**before)
    assert not prove(**after)
    assert not prove(**after)


@pytest.mark.inside
def test_a_damaged_or_unwritable_cache_is_left_out(prove, tmp_path, monkeypatch):
    prove()
    for file in (tmp_path / "cache").glob("code-proofs/*"):
        file.write_text(file.read_text()[:40])
    again = prove()
    assert (again.verdict, _reused(again)) == ("proved", [])
    monkeypatch.setenv("IONIAN_CACHE_DIR", os.path.join(__file__, "not a folder"))
    assert prove()


@pytest.mark.inside
def test_an_interrupted_proof_is_inconclusive_and_continues_later(tmp_path):
    def interrupt(proof):
        if proof.outcomes:
            raise KeyboardInterrupt

    with tally(tmp_path):
        proof = prove_all(target, Settings(), interrupt)
        assert proof.verdict == "inconclusive"
        assert proof.objection == "interrupted; 1 of 2 obligations are open"
        assert _reused(prove_all(target, Settings())) == ["add"]


@pytest.mark.inside
def test_workers_refuse_other_code_than_their_parents(monkeypatch):
    from ionian.checks.code_proofs import prove_code
    from ionian.impl.paxos import proposer

    monkeypatch.setenv("IONIAN_NO_FORK", "1")  # a fork has the code of its parent
    monkeypatch.setattr(proposer, "_MAX_DOUBLINGS", 5)
    with pytest.raises(IonianError, match="ionian.impl.paxos or its proof has changed meanwhile"):
        prove_code("paxos", 1, Settings(jobs=1))


@pytest.mark.inside
@pytest.mark.parametrize(
    ("total", "reason"),
    [("sum(ones(item), 0.5)", "a float"), ("list(accumulate([True] * item))", "truth values")],
)
def test_a_sum_that_may_be_no_integer_is_inconclusive(prove, total, reason):
    more = "from itertools import accumulate\ndef ones(n):\n for _ in range(n): yield 1"
    assert reason in str(prove(add=total, more=more).doubts)
