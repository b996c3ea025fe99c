"""The TLA+ export: every module parses, TLC's counts are ours, and what the text says."""

import os
import re
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path

import pytest
import tla

from ionian import Result, check
from ionian.cli.main import run
from ionian.language import ir
from ionian.model_check.checking.refine import mapping_to, refine
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search import interpreter
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.model_check.shared.running.history import without_history
from ionian.model_check.tla import export
from ionian.platforms.shell import in_folder
from ionian.spec.language import Protocol, Scope, SpecError
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.quorums import explicit
from ionian.spec.raft import Raft
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft
from tests.model_check.odd_corners import Counting, Lamp, MeetingNames, OddCorners, Painted, Watched
from tests.model_check.tlc import JAR, Entry, ask, entries
from tests.search_modes import explore

TLC_COMMAND = "java -cp /path/to/tla2tools.jar tlc2.TLC -config Paxos.cfg Paxos"

SMALL = 3_000
"""Distinct states up to which the interpreter is done with an entry before the compiler is."""
QUICK = 500
"""Distinct states up to which it takes seconds."""
SLOW = {
    "etcd-raft": 0,
    "deployed-raft": 100,
    "durable-raft": 0,
    "proofs/raft/proof.py:RaftProof": 0,
}
"""The same where a state has many steps."""


def quick(entry: Entry) -> bool:
    """Whether an entry is one for the default tests."""
    if entry.distinct_states is None:
        # A step that is none of the abstract protocol is soon found; the other verdicts without
        # counts are of large spaces.
        return entry.refines != ""
    return entry.distinct_states <= SLOW.get(entry.spec, QUICK)


QUICK_ENTRIES = [e for e in entries() if quick(e)]
OTHER_ENTRIES = [e for e in entries() if not quick(e)]

LENGTHY = ("etcd-raft", "deployed-raft", "any-raft", "durable-raft")


@pytest.mark.slow
@pytest.mark.parametrize("name", SHIPPED)
def test_every_export_parses(name):
    parses(find_protocol(name))


# The parser takes seconds for a long module.
@pytest.mark.slow
@pytest.mark.parametrize(
    "name", [pytest.param(n, marks=pytest.mark.long if n in LENGTHY else ()) for n in SHIPPED]
)
def test_every_export_without_a_rule_parses(name):
    cls = find_protocol(name)
    for rule, _ in cls.ir.rules:
        parses(cls, rule)


def parses(cls: type[Protocol], *without: str) -> None:
    """The export is a module of TLA+ of the protocol's name."""
    module, _ = export(cls(without=without), symmetry=not without)
    assert tla.parse(module).name == cls.__name__


def test_the_parser_rejects_invalid_modules():
    module, _ = export(Paxos())
    with pytest.raises(ValueError, match="Error while parsing"):
        tla.parse(module.replace("/\\ max_bal' =", "/\\ max_bal' = ="))


def agrees(entry: Entry, engine: str) -> None:
    """Ours is TLC's verdict, and what belongs to it."""
    (agrees_on_steps if entry.refines else agrees_on_properties)(entry, engine)


def agrees_on_steps(entry: Entry, engine: str) -> None:
    """Our explorer, too, finds that each step is one of the abstract protocol or none; or as short
    a way to one that is not.
    """
    found = refine(
        entry.protocol(), find_protocol(entry.refines), engine=engine, symmetry=entry.symmetry
    )
    assert found.verdict == entry.verdict
    if found.trace is not None:
        assert (found.mapping, len(found.trace.steps)) == (entry.property, entry.steps)
    else:
        assert (found.distinct_states, found.depth) == (entry.distinct_states, entry.depth)


def agrees_on_properties(entry: Entry, engine: str) -> None:
    """Our explorer finds the verdict that TLC found, a counterexample as long, also of the very
    property that TLC names, and its counts.
    """
    search = partial(
        check,
        entry.protocol(),
        engine=engine,
        symmetry=entry.symmetry,
        constraints=entry.constraints,
        unfair=tuple(entry.unfair),
        max_depth=entry.max_depth,
    )
    result = search()
    assert result.verdict == entry.verdict
    if entry.verdict == "violated":
        named = (
            result if result.property == entry.property else search(properties=(entry.property,))
        )
        assert named.property == entry.property
        if entry.steps is not None:
            assert [steps(result), steps(named)] == [entry.steps, entry.steps]
    if entry.distinct_states is not None:
        # TLC counts without properties, but ignores the same history as with them.
        options = Options(
            symmetry=entry.symmetry, constraints=tuple(entry.constraints), properties=()
        )
        whole = (
            result
            if entry.verdict == "holds"
            else (interpreter.explore if engine == "interpreter" else explore)(
                without_history(entry.protocol(), result.ignored), options
            )
        )
        assert (whole.distinct_states, whole.depth) == (entry.distinct_states, entry.depth)


def steps(result: Result) -> int:
    """How long the counterexample is."""
    assert result.trace is not None
    return len(result.trace.steps)


@pytest.mark.slow
@pytest.mark.parametrize("entry", QUICK_ENTRIES, ids=lambda e: e.name)
def test_verdicts_and_counts_are_those_of_tlc(entry):
    agrees(entry, "interpreter")


@pytest.mark.parametrize(
    "otherwise",
    [
        {"verdict": "holds"},
        {"property": "validity"},
        {"steps": 11},
        {"distinct_states": 168},
        {"depth": 11},
    ],
    ids=lambda o: next(iter(o)),
)
def test_a_difference_is_noticed(otherwise):
    (entry,) = [e for e in entries() if e.name == "paxos 2-2-2 without report-the-highest-vote"]
    with pytest.raises(AssertionError):
        agrees(replace(entry, **otherwise), "interpreter")


@pytest.mark.parametrize(
    "otherwise",
    [{"verdict": "holds"}, {"property": "agreement"}, {"steps": 6}],
    ids=lambda o: next(iter(o)),
)
def test_a_difference_in_steps_is_noticed(otherwise):
    (entry,) = [
        e for e in entries() if e.name == "paxos 2-2-2 without keep-the-promise refines voting"
    ]
    with pytest.raises(AssertionError):
        agrees(replace(entry, **otherwise), "interpreter")


@pytest.mark.long
@pytest.mark.parametrize("entry", OTHER_ENTRIES, ids=lambda e: e.name)
def test_the_larger_ones_are_those_of_tlc(entry):
    small = entry.distinct_states is not None and entry.distinct_states <= SMALL
    agrees(entry, "interpreter" if small else "native")


def rules_in_force(protocol):
    """TLC has not removed the rules of any-raft and durable-raft, nor those behind a switch."""
    if not protocol.ir.switches:
        return {rule for rule, _ in protocol.ir.rules}
    return {node.rule for node in ir.walk_all(protocol.ir.actions) if getattr(node, "rule", "")}


INHERIT_THEIR_RULES = ("any-raft", "durable-raft", "flexible-paxos")


@pytest.mark.parametrize("name", [n for n in SHIPPED if n not in INHERIT_THEIR_RULES])
def test_tlc_has_checked_every_rule(name):
    """At one scope at least, and the whole protocol at two; each of its refinement
    mappings, too.
    """
    checked = [e for e in entries() if e.spec == name]
    assert {e.mapping() for e in checked if e.refines and not e.without} == set(
        find_protocol(name).ir.refinements
    )
    assert {rule for e in checked for rule in e.without} == rules_in_force(find_protocol(name)())
    assert len([e for e in checked if not e.without]) >= 2


@pytest.mark.skipif(
    JAR not in os.environ, reason=f"set {JAR} to the path of tla2tools.jar to run TLC itself"
)
@pytest.mark.parametrize("entry", QUICK_ENTRIES, ids=lambda e: e.name)
def test_tlc_itself(entry):
    assert replace(entry, **asdict(ask(entry))) == entry


TIMEOUT = r"""
\* Node n times out and starts an election (section 5.2; Figure 2, Candidates).
\*
\* It has not heard from a leader for too long.
timeout(n) ==
    \* A leader has no election timeout. A candidate whose election has failed times out
    \* again, and starts another one.
    /\ role[n] # "leader"
    \* Within the scope.
    /\ current_term[n] < MaxTerm
    /\ current_term' = [current_term EXCEPT ![n] = current_term[n] + 1]
    /\ role' = [role EXCEPT ![n] = "candidate"]
    /\ voted_for' = [voted_for EXCEPT ![n] = n]
    /\ votes_granted' = [votes_granted EXCEPT ![n] = {n}]
    /\ vote_requests' = vote_requests \cup {[term |-> current_term[n] + 1,
                                             candidate |-> n,
                                             last_log_index |-> Len(log[n]),
                                             last_log_term |-> last_term(n)]}
"""


def test_a_later_statement_sees_the_change_of_an_earlier_one():
    unchanged = (
        "    /\\ UNCHANGED <<log, commit_index, next_index, match_index, vote_replies, "
        "append_requests, append_replies,\n"
        "                   leaders, committed, commit_terms>>\n\n"
    )
    assert TIMEOUT + unchanged in export(Raft())[0]


PHASE_2B = r"""
\* Acceptor a votes for the proposal of a ballot (phase 2b).
phase_2b(a, m) ==
    \* The acceptor must not have promised a higher ballot.
    \* Rule: keep the promise.
    /\ at_most(max_bal[a], m.ballot)
    /\ max_bal' = [max_bal EXCEPT ![a] = m.ballot]
    /\ max_vote' = [max_vote EXCEPT ![a] = [ballot |-> m.ballot, value |-> m.value]]
    /\ accepteds' = accepteds \cup {[acceptor |-> a, ballot |-> m.ballot, value |-> m.value]}
    /\ UNCHANGED <<prepares, promises, accepts>>
"""


def test_an_action_is_exported_with_its_comments():
    assert f"{PHASE_2B}\n" in export(Paxos())[0]
    assert r"\/ \E a \in Acceptor, m \in accepts : phase_2b(a, m)" in export(Paxos())[0]


@pytest.mark.slow
def test_a_list_before_an_implication_is_in_parentheses():
    """Without them the implication would belong to the last item of the list."""
    module, _ = export(EtcdRaft())
    (text,) = re.findall(r"\none_vote_per_term ==\n(.*?)\n\n", module, re.DOTALL)
    assert [line.strip() for line in text.splitlines()][1:3] + text.splitlines()[-2:] == [
        '(/\\ x.kind = "vote_reply"',
        '/\\ y.kind = "vote_reply"',
        "         /\\ ~y.reject) =>",
        "            x.target = y.target",
    ]


def test_a_majority_is_counted():
    module, _ = export(OddCorners())
    assert "2 * Cardinality(voters \\cap seen) > Cardinality(seen)" in module


def test_a_map_over_pairs_is_a_function_of_pairs():
    module, configuration = export(MultiPaxos(Scope(acceptor=2, ballot=2, slot=2, value=1)))
    assert r"\/ \E a \in Acceptor, m \in accepts : phase_2b(a, m)" in module
    assert "Slot = {s1, s2}" in configuration


def test_a_removed_rule_leaves_a_comment():
    module, _ = export(Paxos(without=("keep the promise",)))
    assert '\\* The rule "keep the promise" is removed.' in module
    assert '\\* Without the rule "keep the promise": no guard here.' in module
    assert "at_most" not in module


def test_the_scope_is_the_configuration():
    _, configuration = export(Raft(Scope(node=2, term=3, index=4, value=1)))
    for line in ("Node = {n1, n2}", "MaxTerm = 3", "MaxIndex = 4", "Value = {v1}", "None = None"):
        assert f"    {line}\n" in configuration
    assert "CHECK_DEADLOCK" not in configuration
    assert "INVARIANT election_safety" in configuration
    assert "PROPERTY leader_append_only" in configuration
    assert "\\* CONSTRAINT one_candidate_per_term" in configuration


def test_leaving_the_scope_disables():
    module, _ = export(Raft())
    assert "    /\\ current_term[n] < MaxTerm\n" in module
    assert "    /\\ Len(log[n]) < MaxIndex\n" in module


def test_only_alike_elements_are_permuted():
    scope = Scope(acceptor=3, ballot=1, value=2)
    assert (
        "Symmetry == Permutations(Acceptor) \\cup Permutations(Value)"
        in export(Paxos(scope), symmetry=True)[0]
    )
    told_apart = Paxos(scope, quorums={"acceptor": explicit((1, 2), (1, 3))})
    module, configuration = export(told_apart, symmetry=True)
    assert "Symmetry == Permutations(Value)" in module
    assert "Quorum = {{a1, a2}, {a1, a3}}" in configuration
    assert "SYMMETRY Symmetry" in configuration


def test_sorts_with_one_initial_keep_apart():
    _, configuration = export(OddCorners())
    assert "Cell = {cell1, cell2}" in configuration
    assert "Colour = {colour1}" in configuration


LOOP = """
from ionian.spec.language import *
class Node(Sort):
    "A node."
class P(Protocol):
    "A loop that changes two entries in each turn."
    a: Map[tuple[Node, Node], bool]
    def init(self) -> None:
        self.a = Map({(n, m): False for n in Node for m in Node})
    @action
    def go(self, m: Node) -> None:
        for n in Node:
            self.a[n, m] = True
            self.a[n, n] = False
"""


WORDS = """
from ionian.spec.language import *
class Node(Sort):
    "A node."
@record
class Hop:
    "A record."
    hop: Node
class P(Protocol):
    "An action and a field whose names are other words in other tests."
    default_scope = Scope(node=2)
    last: Option[Hop]
    def init(self) -> None:
        self.last = None
    @action
    def go(self, n: Node) -> None:
        self.last = Hop(n)
"""


def test_a_loop_may_set_several_entries_in_one_pass(load_spec):
    assert (
        "IF n_1 = n THEN FALSE ELSE IF n_1 = m THEN TRUE ELSE a[n, n_1]]"
        in export(load_spec(LOOP).P(Scope(node=2)))[0]
    )


@pytest.mark.parametrize(
    ("name", "word"),
    [("go", "CHOOSE"), ("go", "Append"), ("go", "WF_go"), ("hop", "IN"), ("hop", "SF_hop")],
)
def test_a_word_of_tla_is_refused(load_spec, name, word):
    """An action by any of its names, a field by a keyword."""
    with pytest.raises(
        SpecError, match=rf"export to TLA\+: `{word}` is reserved in TLA\+; rename it in the spec"
    ):
        export(load_spec(WORDS.replace(name, word)).P())


def test_letters_are_those_of_tla(load_spec):
    """An action or a field in others is refused; a parameter, which nobody looks up, is spelt in
    them.
    """
    for name in ("go", "hop"):
        with pytest.raises(
            SpecError,
            match=r"export to TLA\+: `né` has a letter that TLA\+ does not allow; rename it",
        ):
            export(load_spec(re.sub(rf"\b{name}\b", "né", WORDS)).P())
    assert "\ngo(n_e) ==" in export(load_spec(re.sub(r"\bn\b", "née", WORDS)).P())[0]


def test_a_field_may_be_called_like_an_operator(load_spec):
    assert "Hop == [Append: Node]" in export(load_spec(WORDS.replace("hop", "Append")).P())[0]


def test_a_parameter_gives_way_to_a_helper():
    """TLA+ has no shadowing, and the helper comes before every action; nor may a name begin like a
    fairness condition.
    """
    module, _ = export(MeetingNames())
    assert "\nclimb(high_1, xWF_first) ==\n" in module
    assert "/\\ ~high(xWF_first)\n" in module


def test_quorums_that_only_a_parameter_asks_for_are_defined():
    assert "\nQuorum == {q \\in SUBSET Cell : " in export(MeetingNames())[0]


def test_without_sorts_there_are_no_constants():
    module, configuration = export(Lamp())
    assert "SPECIFICATION Spec\n\nINVARIANT TypeOK\n" in configuration
    assert "CONSTANTS" not in module + configuration


def test_command_writes_module_and_configuration(tmp_path: Path):
    options = ["--acceptors", "2", "--without", "keep the promise"]
    assert run(["export", "tla", "paxos", "-o", str(tmp_path / "out"), *options]) == 0
    assert "MODULE Paxos" in (tmp_path / "out" / "Paxos.tla").read_text()
    assert "Acceptor = {a1, a2}" in (tmp_path / "out" / "Paxos.cfg").read_text()


def test_the_command_writes_what_is_refined(tmp_path: Path, capsys: pytest.CaptureFixture[str]):
    assert run(["export", "tla", "paxos", "--refines", "voting", "-o", str(tmp_path)]) == 0
    assert capsys.readouterr().out.splitlines() == [
        "Wrote "
        f"{', '.join(str(tmp_path / name) for name in ('Paxos.tla', 'Paxos.cfg', 'Voting.tla'))}",
        "To check Paxos with TLC:",
        *(f"  {line}" for line in in_folder(tmp_path, TLC_COMMAND)),
    ]
    module, configuration, abstract = (
        (tmp_path / name).read_text() for name in ("Paxos.tla", "Paxos.cfg", "Voting.tla")
    )
    assert "Abstract == INSTANCE Voting WITH\n    votes <- {[acceptor |-> m.acceptor, " in module
    assert "RefinesVoting == Abstract!Spec\n" in module
    assert "PROPERTY RefinesVoting\n" in configuration
    assert abstract == export(abstraction(Paxos(), "voting")[0])[0]
    assert run(["export", "tla", "paxos", "--refines", "raft", "-o", str(tmp_path)]) == 2
    assert "Paxos has no refinement mapping to Raft (it maps to Voting)" in capsys.readouterr().err


def test_quorums_that_are_given_are_those_of_what_is_refined():
    """A constant of both modules, by its name in each."""
    protocol = Watched(Scope(cell=3, colour=2, level=2), quorums={"cell": explicit((1, 2), (2, 3))})
    module, configuration = export(protocol, mapping=mapping_to(Watched, Painted))
    assert ",\n    Quorum <- CellQuorum\n" in module
    assert "CellQuorum = {{cell1, cell2}, {cell2, cell3}}" in configuration


ONE_NAME = """
from ionian.spec.abstract.consensus import Consensus as Above, Value
from ionian.spec.language import *
class Consensus(Protocol):
    "It chooses nothing."
    default_scope = Scope(value=2)
    chosen: Set[Value]
    def init(self) -> None:
        self.chosen = Set()
    @action
    def go(self, v: Value) -> None:
        require(v in self.chosen)
    @refines(Above)
    def above(self) -> Above:
        return Above.state_of(chosen=self.chosen)
"""


def test_two_modules_of_one_name_are_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]):
    (tmp_path / "one_name.py").write_text(ONE_NAME)
    assert (
        run(
            [
                "export",
                "tla",
                f"{tmp_path / 'one_name.py'}:Consensus",
                "--refines",
                "consensus",
                "-o",
                str(tmp_path / "out"),
            ]
        )
        == 2
    )
    assert "both specs are called Consensus, and TLA+ needs two names" in capsys.readouterr().err
    assert not (tmp_path / "out").exists()


def test_both_files_are_written_or_neither(tmp_path: Path, capsys: pytest.CaptureFixture[str]):
    (tmp_path / "Paxos.cfg").mkdir()
    assert run(["export", "tla", "paxos", "-o", str(tmp_path)]) == 2
    assert "Paxos.cfg cannot be written: it is a folder" in capsys.readouterr().err
    assert [path.name for path in tmp_path.iterdir()] == ["Paxos.cfg"]


def test_a_loop_may_set_the_diagonal_of_a_map(load_spec):
    module, _ = export(load_spec(LOOP.replace("self.a[n, m] = True", "pass")).P(Scope(node=2)))
    assert "a' = [n \\in Node, n_1 \\in Node |-> IF n_1 = n THEN FALSE ELSE a[n, n_1]]" in module


def test_an_action_property_may_begin_with_a_member(load_spec):
    text = WORDS.replace("last: ", "flag: bool\n    last: ").replace(
        "self.last = None", "self.last = None\n        self.flag = True"
    )
    text += (
        "    @action_property\n    def p(self, after: 'P') -> bool:\n"
        "        return self.flag in {after.flag}\n"
    )
    assert "p == [][(flag \\in {flag'})]_vars" in export(load_spec(text).P())[0]


def test_a_sum_in_a_guard_adds_no_guard(load_spec):
    text = WORDS.replace("Node(Sort)", "Node(Ordered)") + "        require(n + 1 > 1, rule='r')\n"
    whole = "go(n) ==\n    \\* Rule: r.\n    /\\ n + 1 > 1\n    /\\ last' = [hop |-> n]\n\n"
    assert whole in export(load_spec(text).P())[0]


def test_sums_and_extremes_are_defined_in_the_module():
    """TLA+ has no sum of its own."""
    module, _ = export(Counting())
    assert tla.parse(module).name == "Counting"
    assert "Sum([c \\in Cell |-> height[c]]) + Cardinality(ready) * 2 <= 12" in module
    assert "Append(tape, Maximum({height[c] : c \\in Cell}))" in module
