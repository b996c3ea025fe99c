"""An idiom is refused where its rewrite would not mean what Python means."""

from functools import partial

import pytest

from ionian import SpecError, check
from ionian.model_check.bounded.bmc import bmc
from tests.language.errors.refusals import as_member, check_case, in_action, in_subclass

COUNTS_FROM_0 = (
    "`xs` is a Python list or tuple, which counts from 0, but positions count from 1; "
    "write xs[-1] for the last entry, or declare `xs: Seq[Index, Message] = ...` and count from 1"
)
LISTS = [
    "xs = list(self.log)",
    "xs = tuple(self.log)",
    "xs = [*self.log, Message(n, 0)]",
    "xs = [Message(n, 0)] + self.log",
    "xs = list(self.log) + self.log",
    "xs = list(self.log)[:-1].copy()",
    "xs = self.log if self.flag else list(self.log)",
    "xs = (self.log if self.flag else []) + [Message(n, 0)]",
    "xs = self.log\nif self.flag:\n    xs = list(xs)",
    "_, *xs = self.log",
    "ys = list(self.log)\nxs = ys",
    "pair = list(self.log), n\nxs, _ = pair",
    "self.flag, xs = True, list(self.log)",
    "logs = {p: list(self.log) for p in Node}\nxs = logs[n]",
    "same = lambda s: s\nxs = same(list(self.log))",
    "def listed(s: Seq[Index, Message]): return list(s)\nxs = listed(self.log)",
]
SEQUENCES = [
    "xs = self.log.copy()",
    "xs = self.log + [Message(n, 0)]",
    "xs = self.log + list(self.log)",
    "xs = self.log if self.flag else []",
    "xs = list(self.log).tail",
    "xs = list(self.log)\nxs = self.log",
    "xs: Seq[Index, Message] = []\nxs = [*xs, Message(n, 0)]",
    "_, xs = list(self.log), self.log",
    "def same(s: Seq[Index, Message]): return s\nxs = same(list(self.log))",
    "def listed() -> Seq[Index, Message]: return list(self.log)\nxs = listed()",
]


@pytest.mark.parametrize("lines", LISTS)
def test_a_list_has_only_indices_from_its_end(lines, load_spec):
    text = f"{lines}\nself.term[n] = «xs[1].term"
    check_case(load_spec, in_action, text, COUNTS_FROM_0, {"xs[1]": "xs[-1]"})


@pytest.mark.parametrize(
    ("value", "advice"),
    [
        ("([Message(n, 0)] + self.log)[1]", "([Message(n, 0)] + self.log)[-1]"),
        ("(self.log + self.log)[len(self.log + self.log) - 1]", "(self.log + self.log)[-1]"),
    ],
)
def test_advice_keeps_the_parentheses_of_a_sum(value, advice, load_spec):
    with pytest.raises(SpecError) as refusal:
        load_spec(in_action(f"self.term[n] = {value}.term"))
    assert f"write {advice} for" in str(refusal.value)


@pytest.mark.parametrize("lines", SEQUENCES)
def test_a_sequence_keeps_its_positions(lines, load_spec):
    spec = load_spec(in_action(f"{lines}\nself.term[n] = xs[1].term")).Example
    assert spec.ir.actions[0].body[-1].value.record.position.value == 1


NO_SET = "is a Python list or tuple, but a set is needed here; build it with set(...) or {...}"
IN_ACTION = [
    (
        "«row = {p: set() for p in Node}\nself.votes = row[n] | {n}",
        "the entries of `row` have no type; declare it: `row: Map[K, T] = ...`",
        {"row =": "row: Map[Node, Set[Node]] ="},
    ),
    (
        "sender_of = lambda m=«self.log[1]: m.sender",
        "`self.log[1]` is a default that may be undefined; remove it",
        {"=self.log[1]": ""},
    ),
    (
        "self.flag = «tuple(self.log) == self.log",
        "`tuple(self.log) == self.log` compares a list by its order or its type; "
        "put list(...) around both sides",
        "self.flag = list(tuple(self.log)) == list(self.log)",
    ),
    (
        "s = {n}\nfor p in Node:\n    s |= «list(self.votes)\nself.votes = s",
        f"`list(self.votes)` {NO_SET}",
        {"list(": "set("},
    ),
    (
        "s = set()\nfor p in Node:\n    s |= «self.log\nself.sent = s",
        "`self.log` is not a set; write set(self.log)",
    ),
    (
        "self.flag = all(«xs[1].term > 0 for xs in {tuple(self.log)})",
        COUNTS_FROM_0,
        {"xs[1]": "xs[-1]"},
    ),
    ("xs = list(self.votes)\nself.votes |= «xs", f"`xs` {NO_SET}", {"list(": "set("}),
    ("xs = list(self.votes)\nself.votes = «xs - {n}", f"`xs` {NO_SET}", {"list(": "set("}),
    (
        "self.flag = «tuple(self.log) == [*self.log]",
        "`tuple(self.log) == [*self.log]` compares a list by its order or its type; "
        "put list(...) around both sides",
        {"tuple(self": "list(self"},
    ),
    (
        "self.log = «tuple(self.log) + list(self.log)",
        "`tuple(self.log) + list(self.log)` adds a list and a tuple; make both operands lists",
        {"tuple(self": "list(self"},
    ),
    (
        "self.log = «tuple(self.log).copy()",
        "`tuple(self.log)` is a tuple, which has no `.copy()`; remove the call",
        {".copy()": ""},
    ),
    (
        "self.term[n] = max([0] + «self.term.values())",
        "`self.term.values()` cannot be added to a list; write list(self.term.values())",
    ),
    (
        "is_me = «lambda p, *, n=self.leader: p == n\nself.flag = is_me(n)",
        "a parameter of `is_me` uses `*`, `**` or `/`; use plain parameters",
        {", *, n=self.leader": ""},
    ),
    (
        "xs = list(self.log)\nentry = «xs.pop(0)",
        "only a variable can change in place, not `xs`; write entry, *xs = xs",
        {"entry = xs.pop(0)": "entry, *xs = xs"},
    ),
    (
        "xs = list(self.log)\nentry = «xs.pop()",
        "only a variable can change in place, not `xs`; write entry, xs = xs[-1], xs[:-1]",
        {"entry = xs.pop()": "entry, xs = xs[-1], xs[:-1]"},
    ),
]


@pytest.mark.parametrize("case", IN_ACTION, ids=lambda case: case[0])
def test_in_an_action(case, load_spec):
    check_case(load_spec, in_action, *case)


def test_a_default_that_no_expression_gives_must_be_passed(load_spec):
    text = """USUAL = Role.IDLE
def has(self, n: Node, role: Role = USUAL) -> bool: return self.role[n] == role
@invariant
def idle(self) -> bool: return all(«self.has(n) for n in Node)"""
    message = (
        "the default `role=USUAL` means something else here than at its definition; "
        "pass `role` in this call"
    )
    check_case(load_spec, as_member, text, message, {"has(n)": "has(n, self.USUAL)"})


def test_super_in_an_inner_function_needs_its_arguments(load_spec):
    def spec_of(text):
        helper = "    def up(self) -> bool: return self.flag\n"
        return in_subclass(text).replace("class Extended", f"{helper}class Extended")

    text = "def down(self) -> bool: return (lambda: «super().up())()"
    message = (
        "a plain `super()` does not work within an inner function; "
        "write super(Extended, self).up(...)"
    )
    check_case(load_spec, spec_of, text, message, {"super()": "super(Extended, self)"})


def test_a_rewrite_is_undone_if_its_function_is_replaced_below_the_class(load_spec):
    text = in_action("self.term[n] = abs(self.term[n])")
    module = load_spec(text + "def abs(a: Term) -> Term: return Term(1)\n")
    protocol = module.Example(module.Scope(node=1, term=2, index=1))
    assert check(protocol, engine="interpreter").distinct_states == 2


def test_a_builtin_that_is_hidden_below_the_class_is_noticed(load_spec):
    text = in_action("self.term[n] = abs(self.term[n] - 1)")
    module = load_spec(text + "def max(a: int, b: int) -> int: return a\n")
    protocol = module.Example(module.Scope(node=1, term=2, index=1))
    assert check(protocol, engine="interpreter").distinct_states == 2


@pytest.mark.slow
def test_an_entry_beyond_the_scope_is_no_way_out_if_its_map_is_replaced(load_spec):
    member = """marked: Map[Term, bool]
@action
def mark(self, n: Node) -> None:
    self.marked[self.term[n] + 1] = True
    self.marked = {t: False for t in Term}
@invariant
def fine(self) -> bool: return True"""
    first = "self.flag = False; self.marked = {t: False for t in Term}"
    module = load_spec(as_member(member).replace("self.flag = False", first))
    scope = module.Scope(node=1, term=1, index=1)
    for engine in (check, partial(check, engine="interpreter"), lambda p: bmc(p, 1)):
        with pytest.raises(SpecError, match="no entry for 1, which is beyond the scope"):
            engine(module.Example(scope))
        assert engine(module.Example(scope.replace(term=2)))


@pytest.mark.parametrize(
    "start",
    ["self.term = other = {}", "other = self.term = {}", "self.term = []"],
)
def test_a_loop_replaces_only_a_line_that_empties_its_map_alone(start, load_spec):
    with pytest.raises(SpecError, match=r"one name or variable on each line|is not used as a Seq"):
        load_spec(in_action(f"{start}\nfor p in Node:\n    self.term[p] = 0"))
