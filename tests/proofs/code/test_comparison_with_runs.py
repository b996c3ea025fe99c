"""Real runs refuse a proof that omits a node or an assumption, and accept each correct refactor."""

import io
import os
import re
import subprocess
import sys
from dataclasses import replace
from functools import partial
from operator import attrgetter
from random import Random

import pytest

from ionian.checks import code_proofs
from ionian.checks.code_proofs import compare_with_runs, prove_code, subject_of
from ionian.checks.refactors.proof import Status, summary_of
from ionian.impl.paxos.quorums import at_least, majority
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.proving.results import AtFault, CodeProof, Outcome
from ionian.model_check.prove_code.shapes import AtLeast
from ionian.proofs.code.paxos.scope import OPTIONS, equal_roles
from ionian.proofs.code.real_runs import paxos, pre_states, raft
from ionian.proofs.code.real_runs.constants import Constants, Mismatch
from ionian.proofs.code.real_runs.record import EndOfRun, Record
from ionian.report.assertions.code_proof_result import CodeProofResult
from ionian.report.implementations.code_proof import print_code_proof
from ionian.report.shared.printing import console
from tests.proofs.code.editing import Edit, edited
from tests.proofs.code.restructured import REFACTORS, ROOT, Restructured
from tests.proofs.code.test_renames import CLASSES, MODULES, OTHERS, rename
from tests.seeds import shifted

pytestmark = pytest.mark.inside
long, slow = pytest.mark.long, pytest.mark.slow
ONE_PROMISE = Edit("paxos.proposer", "self.config.is_phase_1_quorum(self._promises.keys())", "True")


def failures(target):
    return {who: doubt.reason for who, doubt in compare_with_runs(target).failures.items()}


def failures_after(edit, nodes=ANY_SIZE):
    with edited(edit):
        return failures(subject_of(edit.module.partition(".")[0], nodes))


@pytest.fixture
def few_runs(monkeypatch):
    monkeypatch.setattr(paxos.Runs, "count", 4)
    monkeypatch.setattr(raft.Runs, "count", 4)


# --- The shipped cores

SCOPES = [
    *[("paxos", nodes, False) for nodes in range(6)],
    *[("raft", nodes, False) for nodes in range(6)],
    *[("raft", nodes, True) for nodes in (1, 2, 4)],
]


@slow
@pytest.mark.usefixtures("few_runs")
@pytest.mark.parametrize("scope", SCOPES, ids=str)
def test_real_nodes_are_pre_states_in_each_scope(scope):
    found = compare_with_runs(subject_of(*scope))
    assert not found.failures
    assert found.states > 50


@long
@pytest.mark.parametrize("scope", SCOPES, ids=str)
def test_no_seed_gives_a_false_alarm(scope):
    for seed in shifted(range(1, 3)):
        assert not compare_with_runs(subject_of(*scope), seed).failures


def clusters_of(module, target):
    runs = module.Runs(target, None)
    for number in range(runs.count):
        record = Record(0, compares=False)
        with pytest.raises(EndOfRun):
            runs.make(number, Random(number), record)
        yield record.cluster


def test_the_runs_of_paxos_have_any_sizes_roles_and_ids():
    clusters = [*clusters_of(paxos, subject_of("paxos", ANY_SIZE))]
    sizes = {(len(c["acceptors"]), "phase_1_quorum" in c) for c in clusters}
    assert sizes == {(n, has_sizes) for n in range(1, 8) for has_sizes in (False, True)}
    assert {0, 2**63 - 1} <= {n for c in clusters for n in c["acceptors"]}
    assert any(not c["learners"] for c in clusters)
    assert {bool({*c["proposers"]} & {*c["acceptors"]}) for c in clusters} == {False, True}


def test_the_runs_of_raft_vary_each_option():
    clusters = [*clusters_of(raft, subject_of("raft", ANY_SIZE))]
    assert {len(c["ids"]) for c in clusters} == {*range(1, 8)}
    assert any(c["ids"] != c["voters"] for c in clusters)
    assert all(len({c[name] for c in clusters if name in c}) > 1 for name in raft.OPTIONS)


# --- The proof is at fault


def in_a_ballot(statement):
    begins = "self.phase = Phase.PREPARING"
    return Edit("paxos.proposer", begins, f"{begins}; {statement}")


def in_a_new_role(statement):
    return Edit("raft.state", "self.votes = {}", f"self.votes = {{}}; {statement}")


NO_PRE_STATE = {
    "Proposer._senders is": in_a_ballot("self._senders |= {99}"),
    "Proposer._takes has the class list": in_a_ballot("self._takes = [*self._takes]"),
    "Proposer.config.retry_ticks is 77": in_a_ballot("vars(self.config)['retry_ticks'] = 77"),
    "Proposer.late exists only in the real node": in_a_ballot("self.late = 1"),
    "Proposer.ignored_messages is 0.0, which": in_a_ballot("self.ignored_messages = 0.0"),
    "Proposer._accepted is {-1}": Edit("paxos.proposer", "= {}, set()", "= {}, {-1}"),
    "A value of Learner._votes": Edit("paxos.learner", "value, set()))", "value, {-1}))"),
    "is the same object as Raft.outbox": in_a_new_role("self.outbox_after_write = self.outbox"),
    "Lease.wait is 999.0": Edit(
        "raft.lease", "self._batches.clear()", "self._batches.clear(); setattr(self, 'wait', 999.0)"
    ),
    "Progress.active is 1": Edit(
        "raft.progress", "self.match_index = index\n", "self.match_index, self.active = index, 1\n"
    ),
    "Raft.followers is": Edit("raft.state", "= {}, [], False", "= {}, [Progress(1, 1)], False"),
}


@slow
@pytest.mark.usefixtures("few_runs")
@pytest.mark.parametrize("says", NO_PRE_STATE)
def test_a_node_that_is_no_pre_state_is_named(says):
    assert says in failures_after(NO_PRE_STATE[says])[AtFault.PROOF]


@slow
@pytest.mark.usefixtures("few_runs")
@pytest.mark.parametrize("says", NO_PRE_STATE)
def test_skipping_unchanged_fields_changes_no_result(says, monkeypatch):
    edit, check = NO_PRE_STATE[says], pre_states._check_object

    def without_memory(path, real, assumed, *others):
        check(path, real, replace(assumed, fitting={}, empty={}), *others)

    with edited(edit):
        target = subject_of(edit.module.partition(".")[0], ANY_SIZE)
        quick = compare_with_runs(target)
        monkeypatch.setattr(pre_states, "_check_object", without_memory)
        assert compare_with_runs(target) == quick


def test_an_option_beyond_the_range_of_the_proof(monkeypatch):
    monkeypatch.setitem(OPTIONS, "retry_ticks", AtLeast(2))
    found = failures(subject_of("paxos", ANY_SIZE))
    assert [*found] == [AtFault.PROOF]
    assert "accepts ids or options that no pre-state has" in found[AtFault.PROOF]


@slow
@pytest.mark.parametrize("role", ["proposer", "acceptor", "learner"])
def test_an_unlisted_machine_gets_calls(role):
    edit = {
        "proposer": "self._value = value",
        "acceptor": "max_bal = self.state.max_bal",
        "learner": "if self.chosen is not None:",
    }[role]
    fails = f"1 // (self.config.id in self.config.{role}s)\n        {edit}"
    assert "ZeroDivisionError" in failures_after(Edit(f"paxos.{role}", edit, fails))[AtFault.CODE]


def test_the_machines_of_a_node_share_its_config(monkeypatch):
    machines = []
    monkeypatch.setattr(paxos._Cluster, "run", lambda self: machines.extend(self._machines))
    paxos.Runs(subject_of("paxos", 3), None).make(0, Random(0), Record(0, compares=False))
    nodes = {each.config.id for each in machines}
    assert len({id(each.config) for each in machines}) == len(nodes) < len(machines)


def test_a_verdict_that_omits_its_limit_on_the_roles():
    target = subject_of("paxos", 3)
    others = tuple(each for each in target.limits if each != equal_roles(3))
    assert [*failures(replace(target, limits=others))] == [AtFault.PROOF]


@pytest.mark.parametrize(
    "make",
    [
        lambda n: at_least(n, (1, 2)),
        lambda n: majority((1,)) if n else at_least(1, (1,)),
        lambda n: lambda size=n: size,
        lambda n: partial(max, n),
        lambda n: attrgetter(["round", "value"][n]),
        lambda n: frozenset({n}).__contains__,
        lambda n: {"sizes": [n]},
        lambda n: [1, True][n],
    ],
)
def test_constants_are_compared_by_their_contents(make):
    Constants("ionian.impl.paxos").compare("x", make(0), make(0))
    with pytest.raises(Mismatch):
        Constants("ionian.impl.paxos").compare("x", make(0), make(1))


# --- The code is at fault


@slow
@pytest.mark.parametrize(
    ("edit", "safe_size"),
    [(ONE_PROMISE, 1), (Edit("raft.quorum", "len(voters) // 2 + 1", "min(2, len(voters))"), 3)],
)
@pytest.mark.usefixtures("few_runs")
def test_code_that_is_safe_only_for_one_size(edit, safe_size):
    found = failures_after(edit)
    assert [*found] == [AtFault.CODE]
    assert "a real run is unsafe" in found[AtFault.CODE]
    assert not failures_after(edit, safe_size)


def test_an_error_of_the_code():
    assert "it raises ZeroDivisionError" in failures_after(in_a_ballot("1 / 0"))[AtFault.CODE]


# --- The verdict


@pytest.fixture
def credulous(monkeypatch):
    """A prover that has all obligations in its cache, whatever the code is."""

    def prove_all(load, settings, _):
        proof = CodeProof(load(), settings=settings)
        proof.outcomes = [Outcome(o.name, o.node, 1, 1, is_reused=True) for o in proof.selected]
        return proof

    monkeypatch.setattr(code_proofs, "prove_all", prove_all)


@pytest.mark.usefixtures("credulous", "few_runs")
class TestTheVerdict:
    def test_proved_counts_the_runs(self):
        result = CodeProofResult(prove_code("paxos"))
        assert result.verdict == "proved"
        assert result.to_json()["real_runs"]["runs"] == 4
        print_code_proof(console(text := io.StringIO()), result.proof, stats=True)
        assert "4 real runs" in text.getvalue()

    @pytest.mark.parametrize(
        ("edit", "who"), [(ONE_PROMISE, "code"), (in_a_ballot("self.late = 1"), "proof")]
    )
    def test_a_failure_says_what_is_at_fault(self, edit, who):
        with edited(edit):
            result = CodeProofResult(prove_code("paxos"))
        assert result.verdict == "inconclusive"
        assert summary_of(result.proof).status is Status.OPEN
        assert f"the {who} is at fault" in str(result)
        assert [each["at_fault"] for each in result.to_json()["real_runs"]["failures"]] == [who]

    @pytest.mark.parametrize("error", [KeyboardInterrupt, AttributeError, EndOfRun])
    def test_runs_that_do_not_take_place_prove_nothing(self, error, monkeypatch):
        def make(*_):
            raise error

        monkeypatch.setattr(paxos.Runs, "make", make)
        assert prove_code("paxos").verdict == "inconclusive"

    def test_single_calls_need_no_runs(self):
        proof = prove_code("paxos", settings=Settings(calls=("tick",)))
        assert (proof.verdict, proof.real_runs) == ("partly_proved", None)


# --- Refactors


def faults_in(folder, core):
    script = f"""if True:
        from ionian.checks.code_proofs import compare_with_runs, subject_of
        assert {str(folder)!r} in __import__("ionian.impl").impl.__file__
        found = compare_with_runs(subject_of("{core}", {ANY_SIZE}))
        print(found.objection, *[doubt.reason for doubt in found.failures.values()])"""
    environment = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{ROOT}"}
    command = [sys.executable, "-c", script]
    return subprocess.check_output(command, cwd=folder, env=environment, text=True).strip()


_TALLY = """class Tally:
    def __init__(self, is_enough):
        self.is_enough = is_enough
        self.accepted: set[int] = set()


class Other(Tally):
    pass


class Proposer("""


@pytest.mark.parametrize(
    ("made", "says"),
    [
        pytest.param("Tally(self.config.is_phase_1_quorum)", "_tally.is_enough.size", marks=slow),
        pytest.param("Other(self.config.is_phase_2_quorum)", "has the class Other", marks=long),
        pytest.param("Tally(self.config.is_phase_2_quorum)", "^$", marks=long),
    ],
)
def test_a_call_replaces_an_object(made, says, tmp_path):
    edits = [
        ("class Proposer(", _TALLY),
        ("self._accepted: set[int] = set()", "self._tally = Tally(config.is_phase_2_quorum)"),
        ("self._accepted = {}, set()", f"self._tally = {{}}, {made}"),
        ("self.config.is_phase_2_quorum(self._accepted)", "self._tally.is_enough(self._accepted)"),
        ("self._accepted", "self._tally.accepted"),
    ]
    Restructured("paxos", [("proposer", *edit) for edit in edits]).copy_to(tmp_path)
    assert re.search(says, faults_in(tmp_path, "paxos"))


@long
@pytest.mark.parametrize("name", [n for n, each in REFACTORS.items() if not each.copies_lines])
def test_a_correct_refactor_gets_no_alarm(name, tmp_path):
    REFACTORS[name].copy_to(tmp_path)
    assert faults_in(tmp_path, REFACTORS[name].core) == ""


@long
def test_renamed_classes_and_modules_get_no_alarm(tmp_path):
    rename(tmp_path, "raft", CLASSES | OTHERS, MODULES)
    assert faults_in(tmp_path, "raft") == ""
