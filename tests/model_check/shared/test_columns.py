"""Counterexamples in columns: one line a step, for the shipped protocols and for a user's own; and
the step at which a removed rule was needed.
"""

import io
import re

import pytest
from rich.console import Console

from ionian import check
from ionian.model_check.rule_removal.distinct_values import with_distinct_values
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, run_experiment
from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.explaining.rule_notes import rule_notes
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.trace import Origin, Trace, first_invalid_step
from ionian.report.counterexamples.counterexample import print_explanation, print_trace
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.language import Protocol, Scope, SpecError
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

VOTE_TWICE = Raft(Scope(node=3, term=1, index=1, value=1), without=("vote once per term",))
NOT_SO_SOON = {"abdicate", "recall_snapshot"}
"""Actions of deployed-raft that take more than a small scope."""
LOCK = '''
from enum import Enum
from ionian.spec.language import Map, Option, Protocol, Scope, Sort, action, invariant, require

class Process(Sort):
    """A process."""

class Place(Enum):
    """Where a process is."""
    OUTSIDE = 0
    WAITING = 1
    INSIDE = 2

class Lock(Protocol):
    """One lock; nobody looks at it."""

    default_scope = Scope(process=2)
    place: Map[Process, Place]
    tired: Map[Process, bool]
    holder: Option[Process]

    def init(self) -> None:
        """All outside."""
        self.place = Map({p: Place.OUTSIDE for p in Process})
        self.tired = Map({p: False for p in Process})
        self.holder = None

    @action
    def enter(self, p: Process) -> None:
        """Go in."""
        require(self.place[p] == Place.OUTSIDE)
        self.place[p] = Place.INSIDE
        self.tired[p] = True
        self.holder = p

    @invariant
    def alone(self) -> bool:
        """At most one is inside."""
        return all(p == q for p in Process for q in Process if self.place[p] == Place.INSIDE and \
self.place[q] == Place.INSIDE)
'''


def shown(trace: Trace, width: int = 80) -> list[str]:
    out = Console(file=io.StringIO(), width=width, highlight=False, markup=False, emoji=False)
    print_trace(out, trace)
    return out.file.getvalue().splitlines()  # type: ignore[attr-defined]  # a StringIO


@pytest.mark.slow
def test_raft_reads_like_the_paper() -> None:
    trace = check(VOTE_TWICE, engine="interpreter", symmetry=True).trace
    assert trace is not None
    assert shown(trace) == [
        "step  n1     n2     n3     what happens",
        "   0  F0 []  F0 []  F0 []  initial state",
        "   1 ●C1 []  │      │      n1 starts an election in term 1",
        "   2  │     ●C1 []  │      n2 starts an election in term 1",
        "   3 ●│      │      │      n2 -> n1  RequestVote, term 1",
        '                           ^ with the rule "vote once per term": no effect',
        "                             (voted_for[n1] = n1, m.candidate = n2)",
        "   4  │     ●│      │      n1 -> n2  RequestVote, term 1",
        '                           ^ with the rule "vote once per term": no effect',
        "                             (voted_for[n2] = n2, m.candidate = n1)",
        "   5 ●│      │      │      n2 -> n1  vote granted, term 1",
        "   6  │     ●│      │      n1 -> n2  vote granted, term 1",
        "   7 ●L1 []  │      │      n1 WINS the election of term 1",
        "   8  │     ●L1 []  │      n2 WINS the election of term 1",
        "key: L3 [1 2] c1 = leader in term 3, log entries of terms 1 and 2, 1 of them",
        "  committed; F = follower, C = candidate",
        "not shown: changes of leaders, voted_for, votes_granted and 3 more",
    ]


@pytest.mark.slow
def test_each_client_request_has_a_value_of_its_own() -> None:
    """The search has one value. The run has two, so that it shows which write was committed, and
    which one replaces it.
    """
    (result,) = [
        run_experiment(Raft, e).result
        for e in EXPERIMENTS["Raft"]
        if e.rule == "truncate on conflict"
    ]
    assert result.trace is not None
    assert result.trace.origin.protocol is not None
    assert result.explanation is not None
    assert (result.origin.scope.sizes["value"], result.trace.origin.scope.sizes["value"]) == (1, 2)
    assert first_invalid_step(result.trace.origin.protocol, result.trace) == ""
    captions = [row.caption for row in diagram(result.trace.origin.protocol, result.trace).rows]
    assert [text for text in captions if re.search(r"\bv\d", text)] == [
        "client -> n1  v1 (term 1)",
        "client -> n2  v2 (term 2)",
        "n2 sends AppendEntries: v2",
        "n2 -> n1  AppendEntries, term 2: v2",
        "n2 COMMITS entry 1: v2 (term 2)",
        "n2 sends AppendEntries: v2",
        "n2 -> n1  AppendEntries, term 2: v2",
    ]
    values = dict(result.explanation.values)
    assert (values["self.log[n][i]"], values["self.committed[i]"]) == (
        "Entry(term=1, value=v1)",
        "Entry(term=2, value=v2)",
    )


def test_a_run_that_needs_equal_values_stays_as_it_was_found(load_spec) -> None:
    """Two writers may only write the same value, so there is no run with two."""
    text = LOCK.replace(
        "holder: Option[Process]", "holder: Option[Process]\n    written: Set[Value]"
    ).replace("Sort, action", "Set, Sort, action")
    text = text.replace("class Place", 'class Value(Sort):\n    """A value."""\n\nclass Place')
    text = text.replace("self.holder = None", "self.holder = None\n        self.written = Set()")
    text = text.replace("enter(self, p: Process)", "enter(self, p: Process, v: Value)").replace(
        "self.holder = p",
        "require(all(w == v for w in self.written))\n        self.written |= {v}\n"
        "        self.holder = p",
    )
    protocol = load_spec(text).Lock(Scope(process=2, value=1))
    result = check(protocol, engine="interpreter")
    assert result.trace is not None
    assert result.explanation is not None
    assert with_distinct_values(protocol, result.trace, result.explanation) == (
        result.trace,
        result.explanation,
    )


def test_a_note_says_which_condition_the_rule_checks_in_the_words_of_the_spec() -> None:
    (result,) = [
        run_experiment(Raft, e).result
        for e in EXPERIMENTS["Raft"]
        if e.rule == "candidate's log must be up to date"
    ]
    assert result.trace is not None
    assert result.trace.origin.protocol is not None
    assert rule_notes(result.trace.origin.protocol, result.trace) == {
        9: "voted_for[n3] = None, no VoteReply"
        " (m.last_log_term = 0, last_term(n3) = 1, m.last_log_index = 0, log[n3].last = 1)"
    }


def test_equal_commands_of_two_terms_are_told_apart() -> None:
    """`ionian check` keeps to the values that the user allows. Then the report says how the two
    entries differ.
    """
    values = (
        ("self.log[n][i]", "Entry(term=1, value=v1)"),
        ("self.committed[i]", "Entry(term=2, value=v1)"),
    )
    out = Console(file=io.StringIO(), width=80)
    conjunct = "self.log[n][i] == self.committed[i]"
    found = Explanation("log_matching", "", "raft.py:1", conjunct, "raft.py:2", (), values)
    print_explanation(out, found)
    assert (
        "  Not the same Entry: term differs. In this small scope, both have value=v1.\n"
        in out.file.getvalue()
    )  # type: ignore[attr-defined]  # a StringIO


@pytest.mark.parametrize("members", ["{{n1, n{}}}", "[n1, n{}]", "(n1, n{})"])
def test_the_members_of_a_collection_are_not_taken_for_fields(members) -> None:
    values = tuple(
        (side, f"Vote(term=1, voters={members.format(last)})")
        for side, last in (("a", 2), ("b", 3))
    )
    out = Console(file=io.StringIO(), width=80)
    print_explanation(out, Explanation("same", "", "x.py:1", "a == b", "x.py:2", (), values))
    assert out.file.getvalue().splitlines()[2:] == [f"  {side} = {value}" for side, value in values]


@pytest.mark.slow
def test_a_message_leads_back_to_the_step_that_sent_it() -> None:
    trace = check(VOTE_TWICE, engine="interpreter", symmetry=True).trace
    assert trace is not None
    assert [row.sent for row in diagram(VOTE_TWICE, trace).rows] == [
        None,
        None,
        None,
        2,
        1,
        4,
        3,
        None,
        None,
    ]


def test_a_protocol_without_captions_is_shown_by_its_calls_and_variables(load_spec) -> None:
    """Enumerations speak for themselves, other variables appear once they have changed; what
    belongs to no process is shown beside the call.
    """
    protocol = load_spec(LOCK).Lock()
    trace = check(protocol, engine="interpreter").trace
    assert trace is not None
    assert shown(trace, 100) == [
        "step  p1            p2            what happens",
        "   0  outside       outside       initial state",
        "   1 ●inside tired  │             enter(p=p1)  holder: None -> p1",
        "   2  │            ●inside tired  enter(p=p2)  holder: p1 -> p2",
    ]


def test_a_start_that_is_chosen_is_shown(load_spec) -> None:
    """With several initial states, nobody knows the first one without being told."""
    text = LOCK.replace("def init(self)", "def init(self, first: Process)").replace(
        "{p: False for p in Process}", "{p: p == first for p in Process}"
    )
    trace = check(load_spec(text).Lock(), engine="interpreter").trace
    assert trace is not None
    assert shown(trace, 100)[1] == "   0  outside tired  outside tired=False  initial state"


def test_a_protocol_without_nodes_has_no_columns() -> None:
    trace = check(
        Consensus(Scope(value=2), without=("choose only once",)), engine="interpreter"
    ).trace
    assert trace is not None
    assert shown(trace)[3:] == [
        "   2  choose(v=v2)  chosen: + v2",
        '      ^ with the rule "choose only once": not possible (w = v1, chosen = {v1})',
    ]


@pytest.mark.slow
def test_a_narrow_terminal_shows_each_step_with_its_own_node() -> None:
    trace = check(VOTE_TWICE, engine="interpreter", symmetry=True).trace
    assert trace is not None
    lines = shown(trace, 50)
    assert max(map(len, lines)) <= 50
    assert lines[2] == "   1  n1 starts an election in term 1   n1: C1 []"


@pytest.mark.parametrize("protocol", [Raft, Paxos], ids=lambda p: p.__name__)
def test_each_counterexample_shows_where_its_rule_was_needed(protocol: type[Protocol]) -> None:
    """Were there no such step, the protocol with the rule would take the same steps, and be
    violated, too.
    """
    for experiment in EXPERIMENTS[protocol.__name__]:
        if (
            experiment.quorums
            or experiment.scope.sizes.get("term", 0) > 1
            or experiment.scope.sizes.get("ballot", 0) > 2
        ):
            continue
        result = run_experiment(protocol, experiment).result
        assert result.trace is not None
        broken = protocol(experiment.scope, without=(experiment.rule,))
        notes = rule_notes(broken, result.trace)
        assert notes, experiment.rule
        assert all(1 <= number <= len(result.trace.steps) for number in notes)
        assert rule_notes(protocol(experiment.scope), result.trace) == {}


@pytest.mark.slow
# Breadth-first, the writes of durable-raft take too long. Its own tests write its captions.
@pytest.mark.parametrize("name", [n for n in SHIPPED if n not in ("any-raft", "durable-raft")])
def test_every_caption_of_the_shipped_specs_can_be_written(name: str) -> None:
    """Each at its first step in a small scope, from a state in which the action is possible."""
    cls = find_protocol(name)
    sizes = {
        "node": 1 if name == "etcd-raft" else 2,
        "acceptor": 2,
        "ballot": 1,
        "term": 1,
        "index": 1,
    }
    protocol = cls(
        Scope(
            **{
                sort: sizes.get(sort, size)
                for sort, size in (cls.default_scope or Scope()).sizes.items()
            }
        )
    )
    waiting = {a.name for a in protocol.ir.actions if a.caption}
    level, known = protocol.initial_states(), set(protocol.initial_states())
    while waiting and level and len(known) < 2_000:
        found = [
            (state, step, after) for state in level for step, after in protocol.successors(state)
        ]
        for state, step, after in found:
            if step.action in waiting:
                waiting.remove(step.action)
                caption = (
                    diagram(protocol, Trace(Origin.of(protocol), state, ((step, after),)))
                    .rows[1]
                    .caption
                )
                assert caption
                assert "{" not in caption
        level = [
            after for after in dict.fromkeys(after for _, _, after in found) if after not in known
        ]
        known |= set(level)
    assert waiting <= NOT_SO_SOON


REFUSALS = [
    ('@action("{q} enters")', "caption", "`q`"),
    ('@action("{p enters")', "caption", "f-string"),
    ("@action(3)", "`@action(3)`", "f-string"),
]


@pytest.mark.parametrize(("written", "found", "named"), REFUSALS)
def test_a_wrong_caption_is_refused_when_the_spec_is_read(
    load_spec, written: str, found: str, named: str
) -> None:
    with pytest.raises(SpecError) as caught:
        load_spec(LOCK.replace("@action\n    def enter", f"{written}\n    def enter"))
    assert found in str(caught.value)
    assert named in str(caught.value)
