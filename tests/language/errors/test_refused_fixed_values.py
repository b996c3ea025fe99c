"""What the language refuses of fixed values, literal maps, chosen maps and `enabled`."""

from textwrap import indent

import pytest

from tests.language.errors.refusals import (
    DECLARATIONS,
    EXAMPLE,
    NO_ADVICE,
    check_case,
    refusal,
)

ORDERED = {"Node(Sort)": "Node(Ordered)"}

FIXED = [
    (
        "{Node(0)}",
        "require(n in «S)",
        "`S` holds an element of Node, whose elements are interchangeable; to name them, declare `class Node(Ordered)` or an enumeration",
        ORDERED,
    ),
    (
        "Message(Node(0), Term(0))",
        "self.sent |= {«S}",
        "`S` holds an element of Node, whose elements are interchangeable; to name them, declare `class Node(Ordered)` or an enumeration",
        ORDERED,
    ),
    (
        "[True, False]",
        "require(«S[n])",
        "`S` uses numbers for the elements of Node, which are interchangeable; to name them, declare `class Node(Ordered)` or an enumeration",
        ORDERED,
    ),
    (
        "{'a'}",
        "require(n in «S)",
        "`S` holds a `str`; use elements of ordered sorts, enumerations, records, numbers and sets of these",
        {"{'a'}": "{Node(0)}", "Node(Sort)": "Node(Ordered)"},
    ),
    (
        "{Index(1)}",
        "require(self.term[n] in «S)",
        "`S` holds `1` of type Index; Term is needed here",
        NO_ADVICE,
    ),
    (
        "{1, 2}",
        "require(all(self.term[n] != k for k in «S))",
        "`S` holds a set of plain numbers; write them as elements, such as Node(1), or only test them: x in S",
        {"{1, 2}": "{Term(1), Term(2)}"},
    ),
    (
        "{(0, 1)}",
        "require(all(a < b for a, b in «S))",
        "`S` holds values of type int for `a`; iterate over the sort: for a in Node for b in Node if (a, b) in S",
        "require(all(a < b for a in Term for b in Term if (a, b) in S))",
    ),
    (
        "{(Term(0), Term(1))}",
        "require(all(e == e for e in «S))",
        "`S` holds tuples; name their parts: for a, b in S",
        "require(all(a == b for a, b in S))",
    ),
    (
        "{(Term(0), Term(1))}",
        "require(all(a == a for «(a, c), b in S))",
        "`for` takes plain names; write for a, b in S",
        "require(all(a == b for a, b in S))",
    ),
    (
        "[[0, 1]]",
        "require((self.term[n], self.term[n]) in «S)",
        "`S` holds `[0, 1]`; a tuple of 2 values is needed for `(self.term[n], self.term[n])`",
        {"[[0, 1]]": "[(0, 1)]"},
    ),
    (
        "set()",
        "require(all(e == e for e in «S))",
        "`S` is empty, so its members have no type; iterate over the sort: for x in Node if x in S",
        "require(all(x == x for x in Node if x in S))",
    ),
    (
        "{None, Term(0)}",
        "require(all(e == e for e in «S))",
        "`S` holds a set with None; remove None",
        {"{None, ": "{"},
    ),
    (
        "(Term(0), Term(0))",
        "require(sum(1 for t in «S) == 2)",
        "`S` holds a member twice; remove one, or write a set",
        {"(Term(0), Term(0))": "{Term(0)}"},
    ),
    (
        "[Term(1), Term(0)]",
        "require(first(t for t in «S) == 0)",
        "the result may depend on the order of `S`, because `first` does not sort a list; iterate over the sort, with `if t in S`",
        "require(first(t for t in Term if t in S) == 0)",
    ),
    (
        "{Role.IDLE: True}",
        "require(«S[self.role[n]])",
        "`S` has no entry for Role.BUSY; add one, or write S.get(key, default) with a dictionary",
        "require(S.get(self.role[n], False))",
    ),
    (
        "[True]",
        "require(«S[len(self.votes)])",
        "`S` may have no entry for a key of type int; write S.get(key, default) with a dictionary",
        {"[True]": "{0: True}", "S[len(self.votes)]": "S.get(len(self.votes), False)"},
    ),
    ("[True]", "require(«S[3])", "`S` has no entry for 3; add one", {"[True]": "[True] * 4"}),
    (
        "{Role.IDLE: 1}",
        "require(«S.get(self.role[n]) is None)",
        "`S` holds plain numbers; give `.get` a number as its default",
        "require(S.get(self.role[n], 0) == 0)",
    ),
    (
        "{Role.IDLE: True, Role.BUSY: 1}",
        "require(«S[self.role[n]])",
        "`S` holds values of the types bool and int; use one type",
        {"BUSY: 1": "BUSY: False"},
    ),
    (
        "{Role.IDLE: True}",
        "require(all(v for k, v in «S.items()))",
        "`S.items()` is not a form of `items` that a spec can use here; write S[key]; a dictionary also has `in`, `for` and .get(key, default)",
        "require(all(S.get(k, False) for k in S))",
    ),
    (
        "[Role.IDLE]",
        "require(«S.count(Role.IDLE) > 0)",
        "`S.count(Role.IDLE)` is not a form of `count` that a spec can use here; use it with `in`, `for` or [key]",
        "require(Role.IDLE in S)",
    ),
    ("{Role.IDLE}", "«S.add(Role.BUSY)", "`S` is fixed; only a variable can change", NO_ADVICE),
    (
        "()",
        "self.votes = «S",
        "`S` is not a value of the language; use it with `in`, `for` or [key], or write Set(S)",
    ),
    (
        "{0: True}",
        "x = Map(«S)",
        "`S` has keys that a map cannot use; write them as elements: Node(0)",
        {"{0:": "{Term(0):"},
    ),
    (
        "Group(set())",
        "require(«S.members <= self.votes)",
        "`S` holds a plain Python set, which can change later; write Set({...}) for each set in it",
        {"Group(set())": "Group(Set())"},
    ),
    (
        "Map({Role.IDLE: True, Role.BUSY: True})",
        "require(Role.IDLE in «S)",
        "`S` holds a `Map`; a set is needed here",
        NO_ADVICE,
    ),
    ("Term(-1)", "self.term[n] = «S", "`S` holds Term(-1); the first element is 0", NO_ADVICE),
]

OTHERS = """
    @action
    def other(self, n: Node) -> None:
        require(not self.flag)
"""
LATE = "\n    @action\n    def late(self, n: Node) -> None:\n"
CANNOT = "`enabled` cannot be used for `late`: "

STATEMENTS = [
    (
        "require(«(n, n) in self.votes)",
        "`(n, n)` has type tuple[Node, Node]; a value of type Node is needed here",
        NO_ADVICE,
    ),
    ("require(n in «Message)", "`in` needs a set, got the type Message; remove the test", "pass"),
    (
        "x = Map(«{Role.IDLE: True})",
        "this map has no entry for Role.BUSY; add one",
        "x = Map({Role.IDLE: True, Role.BUSY: True})",
    ),
    (
        "x = Map({Role.IDLE: True, «Role.IDLE: False})",
        "the key `Role.IDLE` appears twice; remove one",
        {"IDLE: False": "BUSY: False"},
    ),
    (
        "x = Map({«n: True})",
        "the key `n` is not a fixed element; write an element such as Node(0) or Role.IDLE, or Map({k: value for k in Node})",
        "x = Map({k: True for k in Node})",
    ),
    (
        "x = Map({**«self.role})",
        "a map cannot use `**`; write each key with its value",
        "x = Map({Role.IDLE: n, Role.BUSY: n})",
    ),
    (
        "require(enabled(«self.act, n))",
        "`act` depends on whether it is enabled itself; write the guard that you mean as a method, and call that",
        "require(self.flag)",
    ),
    ("require(enabled(«self.othre))", "`othre` is not an action; did you mean `other`?"),
    (
        "require(«enabled(self.other(n)))",
        "`enabled` takes an action, and then its arguments; write enabled(self.vote) or enabled(self.vote, n)",
        "require(enabled(self.other, n))",
    ),
    (
        "require(«enabled(self.other, n, n))",
        "`other` has 1 parameter, got 2 arguments; remove the extra ones",
        "require(enabled(self.other, n))",
    ),
    (
        "require(«self.enabled(self.other))",
        "unknown method `enabled`; write enabled(self.act)",
        "require(enabled(self.other))",
    ),
]

LATE_GUARDS = [
    (
        "self.flag = True\nrequire(self.flag)",
        "depends on `flag` after a change; put the guards before the changes",
    ),
    ("self.votes |= {n}\nx = self.votes\nrequire(x)", "depends on `votes` after a change"),
    (
        "self.flag = True\nif self.flag:\n    require(n in self.votes)",
        "depends on `flag` after a change",
    ),
    (
        "if n in self.votes:\n    self.flag = True\nrequire(self.flag)",
        "depends on `flag` after a change",
    ),
    (
        "x = Map({t: t for t in Term})[self.term[n] + 1]\nrequire(self.flag)",
        "may leave the scope before the guard",
    ),
    (
        "for k in Node:\n    require(self.flag)\n    x = Map({t: t for t in Term})[self.term[k] + 1]",
        "may leave the scope before the guard",
    ),
]


def spec(body: str, fixed: str = "None") -> str:
    return f"{DECLARATIONS}S = {fixed}\n{EXAMPLE}{indent(body, ' ' * 8)}\n{OTHERS}"


@pytest.mark.parametrize("case", FIXED, ids=[case[0] for case in FIXED])
def test_a_fixed_value_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, lambda body: spec(body, case[0]), *case[1:])


@pytest.mark.parametrize("case", STATEMENTS, ids=[case[0] for case in STATEMENTS])
def test_a_statement_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, spec, *case)


@pytest.mark.parametrize(("body", "expected"), LATE_GUARDS)
def test_enabled_refuses_a_guard_that_the_state_before_the_step_does_not_decide(
    load_spec, body, expected
):
    message, place = refusal(
        load_spec, spec("require(«enabled(self.late))") + LATE + indent(body, " " * 8)
    )
    assert message.startswith(place + CANNOT)
    assert expected in message


def test_init_cannot_ask_what_is_enabled(load_spec):
    text = spec("pass").replace("self.flag = False", "self.flag = «enabled(self.other)")
    message, place = refusal(load_spec, text)
    assert message == place + "`init` has no state yet, so it cannot use `enabled`; remove it"


@pytest.mark.parametrize(
    ("method", "parameter", "body", "expected"),
    [
        (
            "init(self",
            "s: «Map[Node, Seq[Index, Node]]",
            "pass",
            "would range over every possible Seq[Index, Node]; choose its parts as parameters, and build it from them",
        ),
        (
            "init(self",
            "s: «Set[Message]",
            "pass",
            "would range over every possible Set[Message]; choose its parts",
        ),
        (
            "act(self",
            "s: «Map[Node, Role]",
            "pass",
            "only `init` can choose a whole map; let an action choose one key and its value",
        ),
        (
            "act(self",
            "s: «Message",
            "require(s in S)",
            "take its fields as parameters (sender: Node, term: Term), and begin with s = Message(sender, term)",
        ),
    ],
)
def test_a_parameter_with_too_many_values_is_refused(load_spec, method, parameter, body, expected):
    message, _ = refusal(load_spec, spec(body, "()").replace(method, f"{method}, {parameter}"))
    assert expected in message
