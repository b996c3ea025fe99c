"""Each rule's removal is caught, at the scope of its experiment and with the length that the README
shows.
"""

import json
import shlex
import time
from dataclasses import replace
from pathlib import Path

import pytest

from ionian.checks import rule_removal as removals
from ionian.cli.main import run
from ionian.model_check.checking.check import check
from ionian.model_check.rule_removal.experiments import (
    EXPERIMENTS,
    Experiment,
    RemovalResult,
    experiments_for,
    run_experiment,
)
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.abstract.voting import Voting
from ionian.spec.language import Protocol
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft
from tests.model_check.broken_rules import ETCD_RAFT, PAXOS, RAFT
from tests.model_check.checking.test_thorough import ROOM


def found_for(protocol: type[Protocol], experiment: Experiment) -> tuple[str, int]:
    broken = run_experiment(protocol, experiment, workers=2)
    assert broken.result.verdict == "violated"
    return broken.result.property, broken.length


@pytest.mark.parametrize("protocol", [Consensus, Voting, Paxos, Raft, DeployedRaft])
def test_every_rule_has_an_experiment(protocol: type[Protocol]) -> None:
    removed = {e.rule for e in EXPERIMENTS[protocol.__name__] if not e.quorums}
    assert removed == {name for _, name in protocol.ir.rules}


@pytest.mark.long  # the README's `ionian break paxos` in the default tests finds the same
def test_paxos_every_removal_is_caught() -> None:
    assert {e.rule: found_for(Paxos, e) for e in experiments_for(Paxos)} == PAXOS


@pytest.mark.long
def test_raft_every_removal_is_caught_and_figure_8_is_one_of_them() -> None:
    assert {e.rule: found_for(Raft, e) for e in experiments_for(Raft)} == RAFT


@pytest.mark.long
def test_etcd_raft_removals_that_show_in_an_election_are_caught() -> None:
    experiments = experiments_for(EtcdRaft)
    assert {e.rule: found_for(EtcdRaft, e) for e in experiments} == ETCD_RAFT
    result = check(
        EtcdRaft(experiments[0].scope), symmetry=True, constraints=experiments[0].constraints
    )
    assert (result.verdict, result.distinct_states, result.depth) == ("holds", 12_972, 28)


@pytest.mark.long
def test_with_all_rules_nothing_is_violated_where_figure_8_was_found() -> None:
    figure_8 = next(e for e in experiments_for(Raft) if e.scope.sizes["term"] == 4)
    result = check(
        Raft(figure_8.scope),
        symmetry=True,
        workers=2,
        constraints=figure_8.constraints,
        max_depth=26,
    )
    assert result.verdict == "holds"


def test_the_command_writes_json_and_knows_its_rules(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file = tmp_path / "rules.json"
    assert run(["break", "consensus", "--json", str(file)]) == 0
    (row,) = json.loads(file.read_text())["rules"]
    assert (row["rule"], row["verdict"], row["property"], row["length"]) == (
        "choose only once",
        "violated",
        "agreement",
        2,
    )
    out = capsys.readouterr().out
    assert out.startswith(
        "choose only once: breaks agreement in 2 steps\n"
        "  ionian break consensus --rule choose-only-once\n"
    )
    assert run(shlex.split(out.splitlines()[1])[1:]) == 0
    assert "VIOLATED  agreement after 2 steps" in capsys.readouterr().out
    assert run(["break", "consensus", "--rule", "no such rule"]) == 2
    assert "its rules are choose-only-once" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("done", "says", "not_tried"),
    [
        pytest.param([], None, 4, id="compiling the first"),
        pytest.param(
            ["violated"], "1 of 4 rules shown to be necessary", 3, id="compiling the second"
        ),
        pytest.param(
            ["violated", "inconclusive"],
            "1 of 4 rules shown to be necessary",
            2,
            id="exploring the second",
        ),
    ],
)
def test_ctrl_c_ends_all_searches_with_what_they_found(
    done: list[str],
    says: str | None,
    not_tried: int,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    caught = run_experiment(Consensus, experiments_for(Consensus)[0])
    stopped = replace(caught, result=replace(caught.result, stopped="interrupted", trace=None))
    found = [caught if verdict == "violated" else stopped for verdict in done]

    def next_one(*arguments: object) -> RemovalResult:
        if not found:
            raise KeyboardInterrupt
        return found.pop(0)

    monkeypatch.setattr("ionian.checks.rule_removal.run_experiment", next_one)
    assert run(["break", "voting"]) == 3
    out = capsys.readouterr().out
    assert f"interrupted: {not_tried} rules not tried" in out
    if says is None:
        assert "breaks" not in out
    else:
        assert says in out


def test_a_protocol_without_rules_is_refused(capsys: pytest.CaptureFixture[str]) -> None:
    assert ReplicatedLog.ir.rules == ()
    assert run(["break", "replicated-log"]) == 2
    assert "has no named rules" in capsys.readouterr().err


def test_a_small_spec_needs_no_compiler_and_no_docstrings(
    load_spec, capsys: pytest.CaptureFixture[str]
) -> None:
    """The shown command repeats the engine; a property without a docstring is not listed with an
    empty meaning.
    """
    text = '''
from ionian.spec.language import Protocol, Scope, Set, Sort, action, invariant, require

class Process(Sort):
    """A process."""

class Lock(Protocol):
    """One lock."""

    default_scope = Scope(process=2)
    inside: Set[Process]

    def init(self) -> None:
        """Nobody is inside."""
        self.inside = Set()

    @action
    def enter(self, p: Process) -> None:
        """Go in."""
        require(self.inside == Set(), rule="one at a time")
        self.inside |= {p}

    @invariant
    def mutual_exclusion(self) -> bool:
        return all(a == b for a in self.inside for b in self.inside)
'''
    file = str(load_spec(text).__file__)
    assert run(["break", file, "--engine", "interpreter"]) == 0
    out = capsys.readouterr().out
    assert out.startswith("one at a time: breaks mutual_exclusion in 2 steps\n")
    assert "--rule one-at-a-time --engine interpreter" in " ".join(out.split())
    assert out.count("mutual_exclusion") == 1


@pytest.mark.parametrize(("seconds", "is_assumed"), [(10.0, False), (0.001, True)])
def test_the_search_with_all_rules_is_counted(seconds, is_assumed, load_spec, monkeypatch, capsys):
    monkeypatch.setattr(removals, "SECONDS_WITH_ALL_RULES", seconds)
    monkeypatch.setattr(time, "perf_counter", lambda: 1e4 * time.time())
    assert run(["break", load_spec(ROOM).__file__, "--engine", "interpreter"]) == 0
    assert ("assumed: the spec holds with all rules" in capsys.readouterr().out) == is_assumed
