"""Each statement and each operand is deleted, and tried on the runs that it could change."""

import gc
import sys
from functools import cache, partial
from itertools import product
from types import FunctionType, SimpleNamespace

import pytest

from benchmarks.mutation import exhaustive
from benchmarks.mutation.deletion_trials import covered_runs
from benchmarks.mutation.deletions import Place, deletions_of, loaded_functions
from benchmarks.mutation.effects import Probes
from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.raft.scripted_runs.first_attempt import transfers_take_one_election
from ionian.conformance.scenarios.runs import Runs

pytestmark = [pytest.mark.slow, pytest.mark.needs("fork", "limits")]

SOURCE = '''
def step(a, b):
    """Not deleted."""
    n = 0
    if a and b:
        n += 1
        n += 1
    return n
'''
VARIED = """
def step(node, a, b):
    node.x = 1
    if a is not None and a > 0 and b:
        node.y = a or 7
    if node.calls.append(a) or a == b or node.x == b:
        node.y = b and node.calls.pop()
    node.z = a == 1 or b == 1 or not node.y
"""


def test_each_statement_and_each_operand_is_deleted(tmp_path):
    file = tmp_path / "core.py"
    file.write_text(SOURCE, encoding="utf-8")
    mutants = {m.name.partition("step: ")[2]: m for m in deletions_of(file)}
    assert [*mutants] == [
        "n = 0",
        "if a and b:",
        "return n",
        "n += 1",
        "n += 1 #2",
        "and a",
        "and b",
    ]
    changed = {name: FunctionType(mutant.code(), {}) for name, mutant in mutants.items()}
    assert [changed[name](1, 1) for name in ("if a and b:", "return n", "n += 1")] == [0, None, 1]
    assert [changed[name](0, 1) for name in ("and a", "and b")] == [2, 0]


def test_a_mutant_without_an_effect_repeats_the_call(tmp_path):
    file, names = tmp_path / "core.py", {}
    file.write_text(VARIED, encoding="utf-8")
    exec(compile(VARIED, file, "exec"), names)
    step, mutants = names["step"], [*deletions_of(file)]
    probes, spared = Probes(mutants), 0

    def result(function, x, a, b):
        node = SimpleNamespace(x=x, y=0, z=False, calls=[])
        function(node, a, b)
        return repr(node)

    for given in product((0, 1), (None, 0, 1, 2), (None, 0, 1, 2)):
        probes.effects.clear()
        with probes.inserted({Place.of(step.__code__): step}):
            probed = result(step, *given)
        assert probed == result(step, *given)
        for number, mutant in enumerate(mutants):
            if number not in probes.effects:
                spared += 1
                assert result(FunctionType(mutant.code(), {}), *given) == probed, mutant.name
    assert spared > 32 * len(mutants) / 3


def test_the_command_finds_a_mutant_names_a_survivor_and_resumes(monkeypatch, tmp_path, capsys):
    only = partial(IMPLEMENTATIONS["raft"].scenario, transfers_take_one_election, 3)
    words = ["raft", "node.send(TimeoutNow", "raise NotLeader(node.leader)", "--seeds=1"]
    monkeypatch.setattr(Runs, "plan", lambda *_: [only])
    monkeypatch.setattr(sys, "argv", ["exhaustive", *words, f"--folder={tmp_path}"])
    monkeypatch.setattr(gc, "set_threshold", lambda *_: None)
    monkeypatch.setattr(gc, "freeze", lambda: None)
    assert exhaustive.main() == 1
    printed = capsys.readouterr().out
    assert "| diverges | 1 |" in printed
    assert "passes 0 of 0: raft/transfer.transfer_leadership: raise NotLeader" in printed
    assert only().failure is None, "this process keeps the unchanged code"
    monkeypatch.delattr(exhaustive, "trial")
    assert exhaustive.main() == 1
    assert capsys.readouterr().out == printed


def test_a_trial_repeats_a_run_with_its_extras(monkeypatch):
    runs = IMPLEMENTATIONS["multi_paxos"]
    only = partial(runs.with_any_ids, 0, 0, 3, extras="0.1")
    monkeypatch.setattr(Runs, "plan", lambda *_: [only])
    (covered,) = covered_runs(runs, range(1), [], {})
    assert covered.make(runs).events == only().events != only(extras="").events


def test_a_function_that_runs_at_the_import_gets_its_mutants(monkeypatch, tmp_path, capsys):
    only = partial(IMPLEMENTATIONS["raft"].scenario, transfers_take_one_election, 3)
    words = ["raft", "_rule_for: return _BY_TYPE", "_rule_for: return _commands", "--seeds=1"]
    monkeypatch.setattr(Runs, "plan", lambda *_: [only])
    monkeypatch.setattr(sys, "argv", ["exhaustive", *words, f"--folder={tmp_path}"])
    monkeypatch.setattr(gc, "set_threshold", lambda *_: None)
    monkeypatch.setattr(gc, "freeze", lambda: None)
    assert exhaustive.main() == 0
    rows = capsys.readouterr().out.splitlines()[2:]
    assert rows == ["| diverges | 1 |", "| the command fails, or does not end | 1 |"]


@cache
def loaded_mutants(core):
    """Each with the function that it replaces. To find these, all objects must be visited."""
    mutants = exhaustive.mutants_of(IMPLEMENTATIONS[core])
    functions = loaded_functions()
    return [(mutant, functions.get(mutant.function.place)) for mutant in mutants]


@pytest.mark.parametrize(
    ("core", "name"),
    [
        ("raft", "Configurations.restore: self.truncate(1)"),
        ("raft", "Configurations.restore: self.truncate(snapshot.last_index)"),
        ("raft", "Log.restore: self.unchanged = 0"),
        ("raft", "Members.is_settled: and not self.old_voters"),
        ("raft", "sticks_to_leader: and may_ignore"),
        ("raft", "Progress.replicate: self.flow = Flow.REPLICATE"),
        ("raft", "Raft._leader_tick: return"),
        ("raft", "complete: or may_stand(node)"),
        ("raft", "complete: _track_followers(node)"),
        ("raft", "may_stand: if removal.is_left_behind(node):"),
        ("raft", "State.append: self.to_replicate = True"),
        ("raft", "Lease.see: self._last = (last_index, last_term)"),
        ("raft", "count_vote: or node.votes.get(voter, False)"),
        ("raft", "request_read: raise NotLeader(None)"),
        ("raft", "has_ready: or self.role is not self._handed_soft_state.role"),
        ("raft", "Raft.tick: self.log.forget_compacted()"),
        ("raft", "_send_entries: and not repeats_probe"),
        ("raft", "_refuse_with_hint: or node.log.term(hint_index)"),
        ("raft", "Raft._replicate: self.is_mid_call = True"),
        ("raft", "handle_install_snapshot: node.commit_to(match_index) #2"),
        ("raft", "snapshot_reported: p.probe(p.next_index)"),
        ("multi_paxos", "Node._prepare: and self._timer.is_running()"),
        ("multi_paxos", "_overdue: and p.run.first_slot <= last_slot"),
        ("multi_paxos", "Node._accept: self._drop_reports()"),
        ("multi_paxos", "Node._promised: self._drop_reports()"),
        ("multi_paxos", "Node.tick: self._reads.tick()"),
        ("multi_paxos", "Leadership.count: del self._pending[commit + 1]"),
        ("multi_paxos", "ignores: self._requests[m.sender] += 1"),
        ("multi_paxos", "batch = Batch(run.last_slot, self._now, self._next_slot)"),
        ("multi_paxos", "Node.advance: and done.lease_vote.ballot == self._leadership.ballot"),
        ("multi_paxos", "Node.advance: and done.max_bal == self._candidacy.ballot"),
        ("multi_paxos", "Node._lease_request: self._follow(m)"),
        ("multi_paxos", "Leadership.__init__: self.fill(log.last_slot)"),
    ],
)
def test_a_scripted_run_finds_a_deletion_of_a_guard(core, name, monkeypatch):
    runs = IMPLEMENTATIONS[core]
    ((mutant, function),) = [(m, f) for m, f in loaded_mutants(core) if m.name.endswith(name)]
    script, nodes = exhaustive.read_finders()[exhaustive._digest(mutant.name.encode())].split("/")
    scripts = (*runs.scenarios[int(nodes)], *runs.disturbances)
    (happens,) = [s for s in scripts if s.__name__ == script]
    assert runs.scenario(happens, int(nodes)).failure is None
    monkeypatch.setattr(function, "__code__", mutant.code())
    assert runs.scenario(happens, int(nodes)).failure is not None


@pytest.mark.long  # a change of a core should not have to wait for a new campaign
def test_each_listed_deletion_exists():
    cores = [IMPLEMENTATIONS[name] for name in ("raft", "multi_paxos")]
    names = {mutant.name for runs in cores for mutant in exhaustive.mutants_of(runs)}
    assert exhaustive.read_classes().keys() <= names
