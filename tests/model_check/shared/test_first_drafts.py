"""The counterexample of a spec without captions shows what happened, and why that is wrong."""

import io
import re
from dataclasses import replace
from random import Random

import pytest
from rich.console import Console

from ionian.language.values import show
from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.explaining.explain import explain
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.report.counterexamples.columns import columns_in_html
from ionian.report.counterexamples.counterexample import print_explanation, print_trace
from ionian.spec.language import Map

DRAFT = """
from enum import Enum
from ionian import *

class Node(Sort): pass
class Term(Ordered): pass

class Role(Enum):
    DOWN = 0
    UP = 1

@record
class Vote:
    src: Node
    dst: Node

    def is_own(self) -> bool:
        return self.src == self.dst

def is_idle(busy: bool, peer: Option[Node] = None) -> bool:
    if peer is None:
        return not busy
    return False

def number(nodes: Set[Node]) -> int:
    return len(nodes)

class Draft(Protocol):
    default_scope = Scope(node=3, term=3)
    role: Map[Node, Role]
    disk: Map[Node, Role]
    term: Map[Node, Term]
    busy: Map[Node, bool]
    peer: Map[Node, Option[Node]]
    link: Map[tuple[Node, Node], bool]
    owner: Option[Node]
    votes: Set[Vote]
    winners: History[Set[Node]]
    best: History[Map[Node, Term]]

    def init(self) -> None:
        self.role = {n: Role.DOWN for n in Node}
        self.disk = {n: Role.DOWN for n in Node}
        self.term = {n: 0 for n in Node}
        self.busy = {n: False for n in Node}
        self.peer = {n: None for n in Node}
        self.link = {(n, p): n == p for n in Node for p in Node}
        self.owner = None
        self.votes = set()
        self.winners = set()
        self.best = {n: 0 for n in Node}

    def trusts(self, a: Node, b: Node) -> bool:
        if a == b:
            return True
        for c in Node:
            if self.peer[c] == a and self.busy[c]:
                return False
        return True

    def load(self) -> int:
        return sum(1 for n in Node if self.busy[n])

    @property
    def is_free(self) -> bool:
        return self.owner is None
"""
EFFECTS = [
    "self.role[N] = Role.UP if self.role[N] == Role.DOWN else Role.DOWN",
    "self.disk[N] = self.role[N]",
    "self.term[N] += 1",
    "self.term[N] = 0",
    "self.busy[N] = not self.busy[N]",
    "for q in Node: self.busy[q] = q != N",
    "self.peer[N] = N",
    "self.peer[N] = None",
    "self.link[N, N] = not self.link[N, N]",
    "self.owner = N",
    "self.votes |= {Vote(N, N)}",
    "self.votes -= {Vote(N, N)}",
    "self.winners |= {N}",
    "self.best[N] = self.term[N]",
]
TESTS = {
    "self.role[a] == Role.UP": {"role"},
    "self.disk[a] != self.role[a]": {"disk", "role"},
    "self.term[a] > self.term[b]": {"term"},
    "self.busy[a]": {"busy"},
    "self.peer[a] is not None and self.term[self.peer[a]] == 0": {"peer", "term"},
    "self.link[a, b] != (a == b)": {"link"},
    "self.owner == a": {"owner"},
    "Vote(a, b) in self.votes": {"votes"},
    "any(v.dst == a for v in self.votes)": {"votes"},
    "a in self.winners": {"winners"},
    "self.best[a] > 0": {"best"},
    "not self.trusts(a, b)": {"peer", "busy"},
    "self.load() > 1": {"busy"},
    "not is_idle(self.busy[a], self.peer[b])": {"busy", "peer"},
    "number(self.winners) > 1": {"winners"},
    "not self.is_free": {"owner"},
    "any(v.is_own() for v in self.votes)": {"votes"},
    "len(set(filter(lambda c: self.busy[c], Node))) > 1": {"busy"},
}
LOOP = "for a in Node:\n for b in Node:\n  "
STYLES = [
    LOOP + "if {0} or {1}:\n   return False\nreturn True",
    LOOP + "if not ({0}):\n   continue\n  bad = {1}\n  if bad:\n   return False\nreturn True",
    LOOP + "if {0}:\n   return False\n  elif {1}:\n   return False\nreturn True",
    "ok = True\n" + LOOP + "if {0} or {1}:\n   ok = False\nreturn ok",
    "count = 0\n" + LOOP + "if {0} or {1}:\n   count += 1\nreturn count == 0",
    LOOP + "if not ({0}) and not ({1}) and a != b:\n   return True\nreturn False",
    "if not any({0} for a in Node for b in Node):\n return True\n"
    "return all(not ({1}) for a in Node for b in Node)",
    "return all(False if {0} else not ({1}) for a in Node for b in Node)",
]


def with_property(body, rest=""):
    lines = "".join(f"        {line}\n" for line in body.splitlines())
    return f"{DRAFT}{rest}\n    @invariant\n    def safe(self) -> bool:\n{lines}"


def random_draft(chance):
    """A spec, and the variables that its property reads."""
    actions = ""
    for number in range(4):
        actions += f"\n    @action\n    def act{number}(self, n: Node, p: Node) -> None:\n"
        for effect in chance.sample(EFFECTS, 4):
            effect = re.sub(r"\bN\b", lambda _: chance.choice("np"), effect)
            actions += f"        {effect}\n"
    one, other = chance.sample(list(TESTS), 2)
    body = chance.choice(STYLES).format(one, other)
    return with_property(body, actions), TESTS[one] | TESTS[other]


def walk_to_violation(protocol, chance):
    (state,) = protocol.initial_states(any_history=True)
    trace, (prop,) = Trace(Origin.of(protocol), state, (), "safe"), protocol.ir.properties
    while protocol.holds(prop, trace.states[-1]) or len(trace.steps) < 4:
        if len(trace.steps) > 30 or not (steps := list(protocol.successors(trace.states[-1]))):
            return None
        trace = replace(trace, steps=(*trace.steps, chance.choice(steps)))
    return trace


def printed(function, what, width=80):
    out = Console(file=io.StringIO(), width=width)
    function(out, what)
    return out.file.getvalue()


def entries(state):
    """A state as a reader would note it: a text for each entry, and a set of texts for a set."""
    found = {}
    for name, value in state.items():
        if isinstance(value, Map):
            found |= {f"{name}[{show(k).strip('()')}]": show(v) for k, v in value.items()}
        else:
            found[name] = set(map(show, value)) if isinstance(value, frozenset) else show(value)
    return found


def rebuilt(table, labels):
    """What a reader knows after each row, from the text alone. `labels` names all entries."""
    header, *lines = table.partition("not shown:")[0].splitlines()
    starts = {found[0]: found.start() for found in re.finditer(r"n\d|what", header)}
    known = {}
    for row in re.split(r"\n(?= +\d+ [ ●])(?<=\n)(?=.{3}\d)", "\n".join(lines)):
        for node, end in zip(starts, list(starts.values())[1:], strict=False):
            for word in row[starts[node] : end - 1].replace("│", "").split():
                name, _, value = word.partition("=")
                known[f"{name}[{node}]"] = value or "True"
        text = "\n".join(line[starts["what"] :] for line in row.splitlines())
        for change in re.split(r"\s{2,}", text.replace("\n    ", " "))[1:]:
            note(change, known, labels)
        yield {label: set(v) if isinstance(v, set) else v for label, v in known.items()}


def note(change, known, labels):
    if found := re.fullmatch(r"(\w+)\[(?:\*|others)\] = (.*)", change):
        for label in labels:
            if label.startswith(f"{found[1]}["):
                known.setdefault(label, found[2])
    elif found := re.fullmatch(r"(.*) = (.*)", change):
        known[found[1]] = set() if found[2] == "{}" else found[2]
    elif found := re.fullmatch(r"(.*): .* -> (.*)", change):
        known[found[1]] = found[2]
    else:
        name, _, members = change.partition(": ")
        for sign, member in re.findall(r"([+-]) (\w+(?:\(.*?\))?)", members):
            (known[name].add if sign == "+" else known[name].remove)(member)


@pytest.mark.parametrize("seeds", [range(4), pytest.param(range(4, 80), marks=pytest.mark.slow)])
def test_the_report_is_enough_to_rebuild_what_the_property_reads(seeds, load_spec):
    violated = 0
    for chance in map(Random, seeds):
        text, read = random_draft(chance)
        protocol = load_spec(text).Draft()
        if (trace := walk_to_violation(protocol, chance)) is None:
            continue
        violated += 1
        states = list(map(entries, trace.states))
        for width in (40, 80, 300):
            table = printed(print_trace, trace, width)
            assert max(map(len, table.splitlines())) <= width
            left_out = set(re.findall(r"\w+", table.partition("not shown:")[2]))
            assert not read & left_out
            for state, known in zip(states, rebuilt(table, states[0]), strict=True):
                for label, value in state.items():
                    name = label.partition("[")[0]
                    if name not in left_out:
                        initial = None if name in read else states[0][label]
                        assert known.get(label, initial) == value, (label, table)
        reason = explain(protocol, "safe", trace.states[-1])
        assert reason.conjunct != "safe"
        assert reason.values, text
    assert violated > len(seeds) / 2


SPOIL = """
    @action
    def spoil(self, n: Node, p: Node) -> None:
        require(n != p)
        self.busy[p], self.peer[p], self.owner = True, n, n
        self.winners |= {n}
"""
REASONS = {
    "a loop with a local name": (
        "for n in Node:\n if n == self.owner:\n  continue\n mine = self.peer[n]\n"
        " if mine is not None or self.busy[n]:\n  return False\nreturn True",
        "reached: return False"
        " given: not (n == self.owner) and (mine is not None or self.busy[n])"
        " n = n2, mine = n1, self.owner = n1",
    ),
    "a loop that finds nothing": (
        "for n in Node:\n if self.role[n] == Role.UP:\n  return True\nreturn False",
        "reached: return False given: `for n in Node` did not return"
        " self.role = {n1: down, n2: down, n3: down}",
    ),
    "an early return, then an expression": (
        "if not self.winners:\n return True\nreturn all(not self.busy[n] for n in Node)",
        "false: not self.busy[n] given: self.winners"
        " n = n2, self.winners = {n1}, self.busy[n] = True",
    ),
    "a flag": (
        "ok = True\nfor n in Node:\n if self.busy[n]:\n  ok = False\nreturn ok",
        "reached: ok = False given: self.busy[n] ok = False, n = n2, self.busy[n] = True",
    ),
    "a quantifier in a test": (
        "if any(self.busy[n] for n in Node):\n return False\nreturn True",
        "reached: return False given: any(self.busy[n] for n in Node) n = n2, self.busy[n] = True",
    ),
    "a helper with names of its own": (
        "return all(self.trusts(b, a) for a in Node for b in Node)",
        "false: self.trusts(b, a) a = n2, b = n1 self.trusts(b, a) is false: reached: return False"
        " given: not (a == b) and self.peer[c] == a and self.busy[c]"
        " a = n1, b = n2, c = n2, self.peer[c] = n1, self.busy[c] = True",
    ),
    "two quantifiers with one name": (
        "if any(self.busy[n] for n in Node) and any(n in self.winners for n in Node):\n"
        " return False\nreturn True",
        "reached: return False"
        " given: any(self.busy[n] for n in Node) and any(n in self.winners for n in Node)"
        " any(self.busy[n] for n in Node) is true: true: self.busy[n] n = n2, self.busy[n] = True"
        " any(n in self.winners for n in Node) is true: true: n in self.winners"
        " n = n1, self.winners = {n1}",
    ),
    "a helper that counts": ("return self.load() == 0", "false: self.load() == 0 self.load() = 1"),
    "a function of the module": (
        "return all(is_idle(self.busy[n]) for n in Node)",
        "false: is_idle(self.busy[n]) n = n2, self.busy[n] = True is_idle(self.busy[n]) is false:"
        " false: not busy given: peer is None busy = True, peer = None",
    ),
    "a function that counts": (
        "return number(self.winners) == 0",
        "false: number(self.winners) == 0 self.winners = {n1}, number(self.winners) = 1",
    ),
    "keywords": (
        "return all(is_idle(peer=self.owner, busy=False) for n in Node)",
        "false: is_idle(peer=self.owner, busy=False) n = n1, self.owner = n1"
        " is_idle(peer=self.owner, busy=False) is false: reached: return False"
        " given: not (peer is None) busy = False, peer = n1",
    ),
    "a method of a record": (
        "return all(Vote(n, p).is_own() for n in Node for p in self.winners)",
        "false: Vote(n, p).is_own() n = n2, p = n1 Vote(n, p).is_own() is false:"
        " false: self.src == self.dst self = Vote(src=n2, dst=n1)",
    ),
    "a property": (
        "return self.is_free",
        "false: self.is_free self.is_free = False self.is_free is false:"
        " false: self.owner is None self.owner = n1",
    ),
    "an inner function": (
        "def rests(p: Node) -> bool:\n return not self.busy[p]\nreturn all(rests(n) for n in Node)",
        "false: rests(n) n = n2 rests(n) is false: false: not self.busy[p]"
        " p = n2, self.busy[p] = True",
    ),
    "a named lambda": (
        "rests = lambda p: not self.busy[p]\nreturn all(rests(n) for n in Node)",
        "false: rests(n) n = n2 rests(n) is false: false: not self.busy[p]"
        " p = n2, self.busy[p] = True",
    ),
    "the parameter of a lambda": (
        "return len(set(filter(lambda n: not is_idle(self.busy[n]), Node))) == 0",
        "false: len(set(filter(lambda n: not is_idle(self.busy[n]), Node))) == 0"
        " self.busy = {n1: False, n2: True, n3: False}",
    ),
    "a name that changes after a test": (
        "count = self.load()\nif count != 1:\n return True\ncount = count + 1\nreturn count < 2",
        "false: count < 2 given: (not (count != 1), when count = 1) count = 2",
    ),
    "a key that changes after a test": (
        "def rests(n: Node, p: Node) -> bool:\n who = n\n if not self.busy[who]:\n  return True\n"
        " who = p\n return self.busy[who]\nreturn all(rests(n, p) for n in Node for p in Node)",
        "false: rests(n, p) n = n2, p = n1 rests(n, p) is false:"
        " false: self.busy[who] given: (self.busy[who], when who = n2) n = n2, p = n1, who = n1,"
        " self.busy[who] = False (self.busy[who], when who = n2) = True",
    ),
    "a match": (
        "for n in Node:\n match self.role[n]:\n  case Role.DOWN:\n   return False\nreturn True",
        "reached: return False given: self.role[n] == Role.DOWN n = n1, self.role[n] = down",
    ),
}


def spoiled(protocol):
    (state,) = protocol.initial_states(any_history=True)
    return Trace(Origin.of(protocol), state, (next(iter(protocol.successors(state))),), "safe")


@pytest.mark.parametrize("case", REASONS)
def test_a_reason_has_the_return_its_tests_and_the_values(case, load_spec):
    body, expected = REASONS[case]
    protocol = load_spec(with_property(body, SPOIL)).Draft()
    text = printed(print_explanation, explain(protocol, "safe", spoiled(protocol).states[-1]), 500)
    assert re.sub(r"\(\S+:\d+\)", "", text).split() == ["safe", *expected.split()]


COLUMN = """
    @column
    def summary(self, n: Node) -> str:
        return "working hard for a long time" if self.busy[n] else "idle"
"""
READS_HISTORY = "return not self.winners or not any(self.busy[n] for n in Node)"


def test_a_column_replaces_only_the_variables_that_it_names(load_spec):
    trace = spoiled(load_spec(with_property(READS_HISTORY, SPOIL + COLUMN)).Draft())
    assert printed(print_trace, trace, 70).splitlines() == [
        "step  what happens",
        "   0  initial state   each: idle  winners = {}",
        "   1  spoil(n=n1, p=n2)   n1: idle   n2: working hard for a long time",
        "        owner: None -> n1  winners: + n1",
        "not shown: changes of peer",
    ]


def test_a_caption_does_not_replace_what_the_property_reads(load_spec):
    captioned = SPOIL.replace("@action", '@action("{n} spoils {p}")')
    module = load_spec(with_property(READS_HISTORY, captioned + COLUMN))
    assert printed(print_trace, spoiled(module.Draft()), 100).splitlines()[1:] == [
        "   0  idle  idle                          idle  initial state  winners = {}",
        "   1 ●│     working hard for a long time  │     n1 spoils n2  winners: + n1",
        "not shown: changes of peer and owner",
    ]


MORE_PAXOS = """
from ionian import *
from ionian.spec.paxos import Paxos

class More(Paxos):
    @invariant
    def safe(self) -> bool:
        return not self.prepares
"""


def test_the_captions_of_a_shipped_spec_suffice_only_for_its_own_properties(load_spec):
    trace = spoiled(load_spec(MORE_PAXOS).More())
    assert "prepares: + Prepare(ballot=0)" in printed(print_trace, trace)
    assert "accept" not in printed(print_trace, replace(trace, violates="validity"))


def test_a_name_stays_on_one_line_with_its_value(load_spec):
    protocol = load_spec(with_property(REASONS["a helper with names of its own"][0], SPOIL)).Draft()
    reason = explain(protocol, "safe", spoiled(protocol).states[-1])
    for width in range(30, 60):
        assert "self.peer[c] = n1" in printed(print_explanation, reason, width)


def test_a_page_shows_the_same_changes(load_spec):
    protocol = load_spec(with_property(READS_HISTORY, SPOIL)).Draft()
    page = columns_in_html(diagram(protocol, spoiled(protocol)), None)
    for change in ("winners = {}", "winners: + n1", "owner: None → n1", "peer[n2]: None → n1"):
        assert f'<span class="change">{change}</span>' in page


def run_of(protocol, *calls):
    """The run from the first initial state that takes the first step with each beginning."""
    trace = Trace(Origin.of(protocol), protocol.initial_states()[0])
    for call in calls:
        steps = protocol.successors(trace.states[-1])
        step = next(found for found in steps if str(found[0]).startswith(call))
        trace = replace(trace, steps=(*trace.steps, step))
    return trace


def test_a_message_that_is_sent_again_leads_back_to_its_latest_step(load_spec):
    actions = """
    @action
    def send(self, n: Node) -> None:
        self.votes |= {Vote(n, n)}

    @action
    def take(self, m: Vote) -> None:
        require(m in self.votes)
        self.votes -= {m}
"""
    protocol = load_spec(with_property("return True", actions)).Draft()
    rows = diagram(protocol, run_of(protocol, "send", "take", "send", "take")).rows
    assert [row.sent for row in rows] == [None, None, 1, None, 3]


def test_a_later_state_is_not_called_initial_although_init_has_parameters(load_spec):
    text = with_property("return True", SPOIL).replace("init(self)", "init(self, first: Node)")
    protocol = load_spec(text).Draft()
    run = run_of(protocol, "spoil")
    assert diagram(protocol, run).rows[0].caption == "initial state"
    assert diagram(protocol, Trace(run.origin, run.states[-1])).rows[0].caption == "some time later"


def test_a_note_blames_only_a_helper_that_the_rule_has_made_false(load_spec):
    action = """
    def is_up(self, n: Node) -> bool:
        \"\"\"Whether n is up.\"\"\"
        return self.role[n] == Role.UP

    def may_work(self, n: Node) -> bool:
        \"\"\"Whether n may work.\"\"\"
        return self.owner == n or not in_force("only the owner")

    @action
    def work(self, n: Node) -> None:
        if self.is_up(n):
            self.peer[n] = n
        if self.may_work(n):
            self.busy[n] = True
"""
    protocol = load_spec(with_property("return True", action)).Draft(without=("only the owner",))
    note = diagram(protocol, run_of(protocol, "work")).rows[1].note
    assert note == "no effect (owner = None)"
