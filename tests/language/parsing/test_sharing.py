"""A spec that shares collections does what its text does on Python's own, or is refused."""

import itertools
import random
import re
from collections import Counter
from textwrap import indent

import pytest

from ionian import SpecError
from ionian.cli.main import run
from ionian.language.introspection.parse_record import reading_of
from ionian.language.values import Undefined
from tests.language.errors.refusals import wrong_and_right
from tests.language.parsing.sharing_specs import (
    DECLARATIONS,
    as_written,
    plain,
    plain_class,
    random_spec,
    spec_with,
)
from tests.seeds import shifted

WRITE = "self.logs[n].append(1)"
ONE_SET = "dict.fromkeys(Node, set())"

# Each case is an action and the method `work`. «wrong»right» follows the message's advice.
REFUSED = [
    ("q = self.logs[n]«».copy()»\nself.work(n, p, set(), [])\nself.size = len(q)", WRITE),
    ("self.work(n, p, set(), self.logs[p]«».copy()»)", f"{WRITE}\nself.size = len(b)"),
    ("q = self.log\nself.log «+=»= self.log +» [1]\nself.size = len(q)",),
    ("s = self.own(p)«».copy()»\nself.sets[n].add(p)\nself.seen = set(s)",),
    ("s = self.same(self.some)«».copy()»\ns.add(n)",),
    ("s, q = self.both(n)\nself.log«s[n].clear()»s[n] = []»\nself.size = len(q)",),
    ("self.other = self.some«».copy()»\nself.some.add(n)",),
    ("s = {n}\nself.other = s«».copy()»\nself.other.clear()\nself.seen = set(s)",),
    ("s = {n}\nt = s«».copy()»\nif n != p: t |= {p}\nself.seen = s",),
    ("e = set()\nself.other = e«».copy()»\nself.other.add(n)\nself.size = len(e)",),
    ("e = set()\ns = e«».copy()»\ns.add(n)\nself.seen = e",),
    ("row = «dict»copy.deepcopy»(self.sets)\nself.sets[n].add(p)\nself.seen = set(row[p])",),
    ("row = self.rows[n]«».copy()»\nself.rows[n][p] = {n}\nself.seen = set(row[p])",),
    ("box = Box(self.some«».copy()», [])\nself.some.add(n)\nself.seen = set(box.nodes)",),
    ("self.maybe = self.some«».copy()»\nself.some.add(n)",),
    ("self.queue.append(self.some«».copy()»)\nself.some.add(n)",),
    ("self.sets = «dict.fromkeys(Node, set())»{k: set() for k in Node}»\nself.sets[n].add(n)",),
    ("s = {n}\nfor k in Node: self.sets[k] = s«».copy()»\nself.sets[n].add(p)",),
    ("for k in «self.some»list(self.some)»: self.some.discard(k)",),
    ("s = self.some«».copy()»\nfor k in Node:\n if not s: self.some.add(k)",),
    ("s = {n} - {p}\nt = s«».copy()»\nfor k in Node:\n if not t: s.add(k)\nself.seen = s",),
    ("s = {n}\nt = s«».copy()»\nf = lambda: len(t)\ns.add(p)\nself.size = f()",),
    (
        "old = [self.sets[k]«».copy()» for k in Node]\nself.sets[n].add(p)\n"
        "require(any(p in s for s in old))",
    ),
    *(
        (f"self.sets = «{whole}»{{k: set() for k in Node}}»\nself.sets[n].add(n)",)
        for whole in (f"copy.deepcopy({ONE_SET})", f"dict({ONE_SET})", f"{ONE_SET}.copy()")
    ),
    (
        f"for k, s in «{ONE_SET}»{{j: set() for j in Node}}».items(): self.sets[k] = s\n"
        "self.sets[n].add(n)",
    ),
    ("s = self.sets[p]«».copy()»\nself.sets[n].update(self.some)\nself.size = len(s)",),
    ("s = self.some«».copy()»\nself.some.add(n)\nrequire(p in s)",),
    ("require(n != p)\ns = self.some«».copy()»\nself.some.update({n, p})\nrequire(n in s)",),
    ("s = self.some«».copy()»\nif n in s: self.some.discard(n)\nself.size = len(s)",),
    ("row = self.clock[p]«».copy()»\nself.clock[n][p] = max(row[p], 1)\nself.size = int(row[p])",),
    ("row = self.clock[n]«».copy()»\nfor k in Node: self.clock[k][k] = 1\nrequire(row[p] == 0)",),
    ("self.other = FIXED«».copy()»\nself.other.add(n)",),
]
ACCEPTED = [
    ("q = self.logs[n]\nself.size = len(q)\nself.work(n, p, set(), q)", WRITE),
    ("require(n != p)\nq = self.logs[p]\nself.work(n, p, set(), [])\nself.size = len(q)", WRITE),
    (f"if n == p: return\nq = self.logs[p]\n{WRITE}\nself.size = len(q)",),
    (f"require(p in set(Node) - {{n}})\nq = self.logs[p]\n{WRITE}\nself.size = len(q)",),
    (f"q = self.logs[n]\nself.logs[n] = []\n{WRITE}\nself.log = q",),
    (f"q = self.logs[n]\nif p in self.some: {WRITE}\nelse: self.size = len(q)",),
    (f"q = self.logs[n]\nif n == p: {WRITE}\nif n != p: self.size = len(q)",),
    (f"q = self.logs[n]\n{WRITE}\nq = self.logs[n]\nself.size = len(q)",),
    (
        "require(n in self.some and p not in self.some)\n"
        f"q = self.logs[p]\n{WRITE}\nself.size = len(q)",
    ),
    ("self.work(n, p, self.sets[p], [])", "self.sets[n].update(a)\nself.size = len(a)"),
    ("self.work(n, p, self.sets[p], [])", "for k in a: self.sets[n].add(k)\nself.size = len(a)"),
    ("require(n != p)\ns = self.some\nself.some.add(n)\nrequire(p in s)",),
    ("require(n != p)\nrow = self.clock[n]\nself.clock[n][n] = 1\nself.size = int(row[p])",),
    ("row = self.clock[p]\nself.clock[n][p] = max(self.clock[n][p], row[p])\nrequire(row[p] > 0)",),
    ("self.some, self.other = self.other, self.some\nself.some.add(n)",),
    ("box = Box(self.some, self.log)\nself.some.add(n)\nself.size = len(box.log)",),
    ("s = self.some\nself.some |= {k for k in Node if k not in s}",),
    ("s = self.some\nself.some = self.some | {n}\nself.some.add(p)\nself.seen = s",),
    ("row = self.sets.copy()\nself.sets[n] = set()\nself.sets[n].add(p)\nself.seen = row[n]",),
    ("self.other = self.queue.head\nself.queue = self.queue.tail\nself.other.add(n)",),
    ("s = self.queue.pop()\ns.add(n)\nself.seen = s",),
    ("s = self.sets[n]\nfor k in Node: self.sets[k] = set()\nself.sets[n].add(p)\nself.seen = s",),
    ("s = self.sets[n]\nfor k in Node:\n if k != n: self.sets[k].add(p)\nself.seen = set(s)",),
    ("for k in Node:\n e = set()\n self.sets[k] = e\nself.sets[n].add(p)",),
    ("s = set()\nif n != p:\n s.add(n)\n c = len(s)\nelse: c = 0\nself.seen, self.size = s, c",),
]


def outcome(take_step):
    try:
        return take_step()
    except IndexError, Undefined:
        return "undefined"
    except RuntimeError:  # a set has changed during a loop over it
        return "error"


def agrees_with_python(module, classes):
    protocol, cls = module.P(), plain_class(classes, module)

    def in_ionian(state, step):
        after = protocol.attempt(state, step)
        return after and {name: plain(value) for name, value in after.items()}

    for state in protocol.initial_states():
        for step in protocol.choices(protocol.ir.action("act"), state):
            expected = outcome(lambda: as_written(cls, state, step))  # noqa: B023
            if outcome(lambda: in_ionian(state, step)) != expected:  # noqa: B023
                return False
    return True


def warnings_within_step(module):
    return [found for found in reading_of(module.P).warnings if "separate" not in found.found]


@pytest.mark.slow
@pytest.mark.parametrize("case", REFUSED, ids=[case[0] for case in REFUSED])
def test_a_shared_change_is_refused_with_advice_that_works(case, load_spec, monkeypatch):
    wrong, right = wrong_and_right(spec_with(*case))
    with pytest.raises(SpecError, match="in place|may also change") as caught:
        load_spec(DECLARATIONS + wrong)
    pairs = zip(*((DECLARATIONS + text).splitlines() for text in (wrong, right)), strict=True)
    (changed,) = (number for number, (a, b) in enumerate(pairs, 1) if a != b)
    assert f".py:{changed}: " in str(caught.value)
    assert agrees_with_python(load_spec(DECLARATIONS + right), right)

    monkeypatch.setattr("ionian.language.parsing.parser.check_sharing", lambda *_: ())
    if "FIXED" not in wrong:
        assert not agrees_with_python(load_spec(DECLARATIONS + wrong), wrong)


@pytest.mark.slow
@pytest.mark.parametrize("case", ACCEPTED, ids=[case[0] for case in ACCEPTED])
def test_what_means_the_same_is_accepted(case, load_spec):
    classes = spec_with(*case)
    module = load_spec(DECLARATIONS + classes)
    assert not warnings_within_step(module)
    assert ".head" in classes or agrees_with_python(module, classes)


def test_the_message_shows_the_lines(load_spec):
    wrong, _ = wrong_and_right(spec_with(*REFUSED[0]))
    with pytest.raises(SpecError) as caught:
        load_spec(DECLARATIONS + wrong)
    assert re.sub(r"\S*\.py:[\d:]+|(?<=line )\d+", "_", str(caught.value)).splitlines() == [
        "_ `q` may share a collection with `self.logs[n]`, and is read after line _ has changed "
        "that in place; to keep the old value, call .copy() in line _, or write "
        "`self.logs[n] = self.logs[n] + [1]` in line _; for the new value, "
        "read `self.logs[n]` again",
        "  _ q = self.logs[n]",
        "  _ self.logs[n].append(1)",
        "  _ self.size = len(q)",
    ]


@pytest.mark.parametrize(
    "change", ["self.some |= {n}", "self.some -= {n}", "self.log += self.logs[n]"]
)
def test_an_operator_keeps_its_meaning_and_warns(change, load_spec):
    action = f"s, q = self.some, self.log\n{change}\nself.seen, self.size = set(s), len(q)"
    module = load_spec(DECLARATIONS + spec_with(action))
    (warning,) = warnings_within_step(module)
    protocol = module.P()
    for state in protocol.initial_states():
        for _, after in protocol.successors(state):
            assert after == state or (after["seen"], after["size"]) == (state["some"], 1)
    followed = action.replace(change, warning.instead.split("`")[1])
    assert not reading_of(load_spec(DECLARATIONS + spec_with(followed)).P).warnings


def test_a_verdict_warns_of_a_value_that_python_would_share_with_a_later_step(load_spec, capsys):
    later = "    @action\n    def later(self, n: Node) -> None: self.some.add(n)\n"
    later += "    @invariant\n    def fine(self) -> bool: return self.size == 0\n"
    wrong, right = wrong_and_right(spec_with("self.other = self.some«».copy()»") + later)
    for classes, is_warned in ((wrong, True), (right, False)):
        file = load_spec(DECLARATIONS + classes).__file__
        assert run(["check", f"{file}:P", "--engine", "interpreter"]) == 0
        assert ("warning" in capsys.readouterr().out) == is_warned


def actions(*bodies):
    forms = (f"@action\ndef step{i}(self, n: Node) -> None:\n {b}\n" for i, b in enumerate(bodies))
    return indent("".join(forms), "    ")


@pytest.mark.parametrize(
    "later",
    [
        ("self.sets[n], self.other = self.other, set()", "self.sets[n].add(n)"),
        ("self.seen, self.other = self.other, set()\n self.seen.add(n)",),
        ("self.queue, self.other = [self.other], set()", "s = self.queue.pop()\n s.add(n)"),
    ],
)
def test_a_shared_value_is_followed_through_further_steps(later, load_spec):
    wrong, right = wrong_and_right(spec_with("self.other = self.some«».copy()»") + actions(*later))
    (warning,) = reading_of(load_spec(DECLARATIONS + wrong).P).warnings
    assert warning.found.startswith("`self.some` and `self.other` get separate values here")
    assert not reading_of(load_spec(DECLARATIONS + right).P).warnings


@pytest.mark.parametrize(
    ("parameter", "store", "change"),
    [
        ("set[Node] = set()", "self.some = given", "self.some.add(n)"),
        ("Seq[Index, Term] = [1]", "self.log = given", "self.log.append(1)"),
        ("Seq[Index, Set[Node]] = [set()]", "self.some = given[1]", "self.some.add(n)"),
        ("Box = Box(set(), [])", "self.log = given.log", "self.log.append(1)"),
    ],
)
def test_all_calls_share_a_default(parameter, store, change, load_spec):
    reset = f"    def reset(self, given: {parameter}) -> None: {store}«».copy()»\n"
    wrong, right = wrong_and_right(spec_with(f"self.reset()\n{change}") + reset)
    with pytest.raises(SpecError, match="may also change `given="):
        load_spec(DECLARATIONS + wrong)
    assert not reading_of(load_spec(DECLARATIONS + right).P).warnings
    apart, _ = wrong_and_right(spec_with("self.reset()") + reset + actions(change))
    assert reading_of(load_spec(DECLARATIONS + apart).P).warnings


def test_a_default_that_cannot_change_is_not_shared(load_spec):
    grown = (
        "def grown(self, n: Node, s: Set[Node] = Set()) -> Set[Node]:\n r = s\n r |= {n}\n return r"
    )
    classes = spec_with("self.some, self.other = self.grown(n), self.grown(p)")
    assert not reading_of(load_spec(DECLARATIONS + classes + indent(grown, "    ")).P).warnings


@pytest.mark.parametrize(
    ("action", "advice"),
    [
        (
            "s = self.sets[n]\nself.sets[p].add(p)\n«»s = self.sets[n]\n»self.size = len(s)",
            "compute `s` again after line",
        ),
        (
            "s = {n}\nself.sets = {k: s«».copy()» for k in Node}\nself.sets[n].add(p)",
            "call .copy() on each collection",
        ),
        (
            "self.sets = {**self.sets, n: self.sets[p]«».copy()»}\nself.sets[p].add(n)",
            "call .copy() on each collection",
        ),
        (
            "for «k, s in self.sets.items():»k in Node:\n s = self.sets[k].copy()»\n"
            " self.sets[k].add(n)\n self.rows[k][n] = set(s)",
            "iterate over the keys",
        ),
    ],
)
def test_the_advice_suits_the_line_that_shares(action, advice, load_spec):
    wrong, right = map(spec_with, wrong_and_right(action))
    with pytest.raises(SpecError, match=re.escape(advice)):
        load_spec(DECLARATIONS + wrong)
    assert agrees_with_python(load_spec(DECLARATIONS + right), right)


def test_a_loop_over_one_entry_may_change_others_with_a_warning(load_spec):
    action = "for k in self.sets[n]: self.sets[k].add(p)"
    (warning,) = reading_of(load_spec(DECLARATIONS + spec_with(action)).P).warnings
    assert warning.instead == "iterate over `list(self.sets[n])`"


def test_many_branches_do_not_multiply_the_cases(load_spec):
    tests = itertools.islice(itertools.cycle(["n in self.some", "p in self.other"]), 40)
    lines = (f"if {test}: self.sets[n] = self.sets[p]\nself.other.add(n)\n" for test in tests)
    with pytest.raises(SpecError, match="another part of `self.sets`"):
        load_spec(DECLARATIONS + spec_with("".join(lines) + "self.sets[n].add(n)"))


def test_a_rule_does_not_show_that_keys_differ_because_it_may_be_removed(load_spec):
    action = f"require(n != p, rule='others')\nq = self.logs[p]\n{WRITE}\nself.size = len(q)"
    with pytest.raises(SpecError, match="`q` may share"):
        load_spec(DECLARATIONS + spec_with(action))


def test_a_property_cannot_change_a_variable(load_spec):
    claim = "@invariant\ndef fine(self) -> bool:\n s = self.some\n s.update(Node)\n return bool(s)"
    with pytest.raises(SpecError, match="may also change `self.some`"):
        load_spec(DECLARATIONS + spec_with("pass") + indent(claim, "    "))


@pytest.mark.parametrize(
    "seeds",
    [
        pytest.param(range(40), marks=pytest.mark.slow),
        pytest.param(range(40, 1500), marks=pytest.mark.long),
    ],
)
def test_a_random_spec_agrees_with_python_or_is_refused(seeds, load_spec):
    seeds = shifted(seeds)
    outcomes = Counter()
    for seed in seeds:
        classes = random_spec(random.Random(seed))
        try:
            module = load_spec(DECLARATIONS + classes)
        except SpecError:
            outcomes["refused"] += 1
            continue
        if not warnings_within_step(module):
            assert agrees_with_python(module, classes), f"{seed}: {module.__file__}"
            outcomes["agrees"] += 1
    assert outcomes["agrees"] > len(seeds) / 2
    assert outcomes["refused"] > len(seeds) / 10
