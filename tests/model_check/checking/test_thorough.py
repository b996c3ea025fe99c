"""`thorough_scopes`: the shipped lists are accurate, and `check` and `break` use a user's."""

import json

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.model_check.checking.thorough import check_thoroughly
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.rule_removal.experiments import experiments_for, with_covering
from ionian.spec.language import Scope
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft

FIGURE_8 = "commit-only-entries-of-the-current-term"
ROOM = """
from __future__ import annotations
from ionian import *

class Node(Sort): pass

class Room(Protocol):
    default_scope = Scope(node=2)
    thorough_scopes = (
        ThoroughScope(Scope(node=1), shows=("knock first",)),
        ThoroughScope(Scope(node=2)),
        ThoroughScope(Scope(node=4), shows=("three at most",)),
    )
    knocked: Set[Node]
    inside: Set[Node]

    def init(self) -> None:
        self.knocked = Set()
        self.inside = Set()

    @action
    def knock(self, n: Node) -> None:
        self.knocked |= {n}

    @action
    def enter(self, n: Node) -> None:
        require(n in self.knocked, rule="knock first")
        require(len(self.inside) < 3, rule="three at most")
        self.inside |= {n}

    @invariant
    def orderly(self) -> bool:
        return self.inside <= self.knocked and len(self.inside) <= 3
"""


def claims():
    """Each rule shows in its scope, and in no earlier one."""
    for spec in (Paxos, Raft, MultiPaxos, DeployedRaft):
        entries = ScopeList.of(spec).entries
        for number, entry in enumerate(entries):
            for rule in (rule for later in entries[number:] for rule in later.shows):
                verdict = "violated" if rule in entry.shows else "holds"
                is_expensive = spec is Raft and (number > 1 or rule not in entry.shows[:1])
                is_expensive |= spec in (MultiPaxos, DeployedRaft)
                marks = [pytest.mark.long] * is_expensive
                name = f"{spec.__name__}-{number}-{rule}"
                yield pytest.param(spec, entry.scope, rule, verdict, marks=marks, id=name)


@pytest.mark.slow
@pytest.mark.parametrize(("spec", "scope", "rule", "verdict"), list(claims()))
def test_a_shipped_scope_list_is_accurate(spec, scope, rule, verdict):
    found = check(spec(scope, without=(rule,)), symmetry=True, boxes=issubclass(spec, Raft))
    assert (found.verdict, rule in found.untested_rules) == (verdict, verdict == "holds")


def test_a_scope_may_switch_off_the_part_that_has_a_removed_rule():
    scope, rule = Scope(acceptor=1, ballot=1, slot=1, value=1), "never-shorten-a-lease-vote"
    found = check(MultiPaxos(scope, without=(rule,)))
    assert (found.verdict, rule in found.untested_rules) == ("holds", True)


@pytest.mark.parametrize(("spec", "voters"), [(Paxos, "acceptor"), (Raft, "node")])
def test_a_shipped_scope_list_has_every_rule_and_five_nodes(spec, voters):
    scope_list = ScopeList.of(spec)
    assert scope_list.rules_without_scope == ()
    assert 5 in [entry.scope.sizes[voters] for entry in scope_list.entries]


@pytest.mark.long
@pytest.mark.parametrize("spec", ["paxos", "raft", "multi-paxos", "deployed-raft"])
def test_a_shipped_spec_holds_on_its_scope_list(spec, capsys):
    assert run(["check", spec, "--thorough"]) == 0
    assert "never reached" not in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize("spec", [Paxos, Raft, MultiPaxos, DeployedRaft])
def test_a_shipped_scope_list_says_how_long_it_takes(spec):
    assert ScopeList.of(spec).seconds > 0


@pytest.mark.parametrize("spec", [MultiPaxos, DeployedRaft])
def test_a_scope_list_has_the_rules_behind_switches_too(spec):
    assert ScopeList.of(spec).rules_without_scope == ()


def test_figure_8_gets_four_terms_and_no_constraints():
    scope = ScopeList.of(Raft).scope_for([FIGURE_8], Raft.default_scope)
    experiment = with_covering(Raft, experiments_for(Raft)[-1], cover=True)
    assert scope == experiment.scope == Scope(node=3, term=4, index=1, value=1)
    assert experiment.constraints == ()


@pytest.mark.slow
def test_the_advice_for_deadlocks_names_a_search_that_ends(capsys):
    command = ["check", "raft", "--index", "1", "--workers", "1"]
    assert run([*command, "--stats"]) == 0
    advice = " ".join(capsys.readouterr().out.split()).split("deadlocks (add ", 1)[1]
    assert run([*command, *advice.partition(")")[0].split(), "--max-memory", "8GB"]) == 0
    assert "deadlocks" not in capsys.readouterr().out
    assert run([*command, "--without", "truncate on conflict"]) == 1
    assert "--no-eager" not in capsys.readouterr().out


@pytest.fixture
def ionian(load_spec, capsys):
    def command(words, text=ROOM):
        name, *options = words.split()
        status = run([name, load_spec(text).__file__, "--engine", "interpreter", *options])
        return status, " ".join("".join(capsys.readouterr()).split())

    return command


def test_thorough_has_a_row_for_each_scope(ionian, tmp_path):
    status, out = ionian(f"check --thorough --json {tmp_path}/out.json")
    assert (status, out.count(" holds")) == (0, 3)
    assert (
        "HOLDS the properties are true in every reachable state of 3 scopes; "
        "each named rule is tested" in out
    )
    entries = json.loads((tmp_path / "out.json").read_text())["rungs"]
    assert [entry["distinct_states"] for entry in entries] == [3, 9, 80]


def test_thorough_finds_what_the_default_scope_hides(ionian, tmp_path):
    broken = ROOM.replace("< 3", "<= 3")
    status, out = ionian("check", broken)
    assert status == 0
    assert 'no evidence that the check exercises the rule "three at most" (try --nodes 4)' in out
    assert out.endswith("--thorough (3 scopes; the larger ones may take minutes)")
    status, out = ionian(f"check --thorough --itf {tmp_path}/run.json", broken)
    assert (status, "VIOLATED orderly after 8 steps" in out) == (1, True)
    assert run(["replay", f"{tmp_path}/run.json"]) == 0


@pytest.mark.parametrize(
    ("options", "status", "text"),
    [
        ("--without three", 1, "--nodes 4"),
        ("--without knock", 1, "--nodes 2"),
        ("--without three --nodes 2", 0, "no evidence that the check exercises the rule"),
        ("--nodes 3", 0, "no evidence that the check exercises the rule"),
        ("--thorough --without knock", 1, "--nodes 1"),
        ("--thorough --max-memory 1", 3, "no violation in 0 of 3 scopes"),
        ("--thorough --nodes 3 --max-depth=2", 2, "leave out --nodes and --max-depth"),
    ],
)
def test_the_scope_of_a_check(ionian, options, status, text):
    found, out = ionian(f"check {options}")
    assert found == status
    assert text in out.replace("\\ ", "")


def test_a_removed_rule_without_a_scope_is_not_called_needless(ionian):
    status, out = ionian("check --without three", ROOM.replace(', shows=("three at most",)', ""))
    assert (status, "may matter only in a larger scope" in out) == (0, True)


def test_an_interrupted_climb_keeps_its_rows(load_spec):
    def interrupt(found, entry):
        raise KeyboardInterrupt

    found = check_thoroughly(
        load_spec(ROOM).Room(), lambda each, _: check(each, engine="interpreter"), interrupt
    )
    assert (found.verdict, found.stopped, len(found.results)) == ("inconclusive", "interrupted", 1)


def test_break_tests_the_scope_list_of_a_user(ionian):
    assert ionian("break")[0] == 0
    untrue = ROOM.replace("node=4", "node=3")
    assert "three at most: breaks nothing" in ionian("break", untrue)[1]
    assert (
        "`thorough_scopes` expects a violation"
        in ionian("check --thorough --without three", untrue)[1]
    )


@pytest.mark.parametrize(
    ("old", "new", "status", "text"),
    [
        (', shows=("knock first",)', "", 0, "each named rule is tested"),
        (
            "node=4",
            "node=3",
            0,
            'no evidence that the check exercises the rule "three at most" (try --nodes 4)',
        ),
        ('("knock first",)', '("knok first",)', 2, "did you mean `knock-first`?"),
        ('("knock first",)', '("knock first")', 2, "expected a tuple of ThoroughScope"),
        ("ThoroughScope(Scope(node=2))", "Scope(node=2)", 2, "expected a tuple of ThoroughScope"),
        ("node=4", "nodes=4", 2, "`thorough_scopes` of Room: Room has no sort `nodes`"),
        (
            ROOM[ROOM.index("    thorough_scopes") : ROOM.index("    knocked")],
            "",
            2,
            "has no `thorough_scopes`",
        ),
    ],
)
def test_a_scope_list_that_does_not_fit(ionian, old, new, status, text):
    found, out = ionian("check --thorough", ROOM.replace(old, new))
    assert found == status
    assert text in out


def test_without_a_scope_list_a_removed_rule_leads_to_break(capsys):
    small = ["--nodes", "1", "--engine", "interpreter", "--no-eager", "--max-depth", "2"]
    assert run(["check", "durable-raft", *small, "--without", "commit only"]) == 0
    assert "next: ionian break durable-raft --rule" in capsys.readouterr().out
