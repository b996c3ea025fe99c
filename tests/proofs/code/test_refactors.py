"""Correct code is proved: unchanged, and after refactors that need no change to the proof."""

import os
import re
import shutil
import textwrap
from pathlib import Path

import pytest

from ionian import prove_impl
from ionian.checks.code_proofs import PROVABLE, subject_of
from ionian.model_check.prove_code.values.signals import Claim
from ionian.proofs import shipped_proof
from ionian.proofs.code.paxos import invariant as of_paxos
from ionian.proofs.code.raft import invariant as of_raft
from ionian.proofs.code.raft import reads, refinement, writes
from ionian.proofs.code.raft.abstract import raft_view
from ionian.proofs.code.raft.fields import READ, WRITE
from ionian.proofs.code.raft.leases.fields import BATCH, NOTICED
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.preloaded import run_python
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = pytest.mark.inside

ROOT = Path(__file__).parents[3]
ELECTIONS = [
    Edit(
        "raft.election",
        "node.voted_for in (None, m.sender)",
        "(node.voted_for is None or node.voted_for == m.sender)",
    ),
    Edit(
        "raft.election",
        "    node.votes[voter] = granted or node.votes.get(voter, False)\n",
        "    if voter not in node.votes or granted:\n        node.votes[voter] = granted\n",
    ),
    Edit(
        "raft.log",
        "        return (last_term, last_index) >= (self.last_term, self.last_index)\n",
        "        if last_term == self.last_term:\n"
        "            return last_index >= self.last_index\n"
        "        return last_term > self.last_term\n",
    ),
    Edit(
        "raft.quorum",
        "held[self.majority - 1]",
        "sorted(reached[n] for n in self._ids)[-self.majority]",
    ),
    Edit(
        "raft.quorum",
        "sum(n in nodes for n in self._ids) >=",
        "len([n for n in self._ids if n in nodes]) >=",
    ),
]
FOLLOWER = [
    Edit(
        "raft.log",
        "        for position in range(overlap):\n"
        "            if self.term(first + position) != terms[position]:\n"
        "                return first + position\n        return None\n",
        "        indexes = range(first, first + overlap)\n"
        "        return next((i for i in indexes if self.term(i) != terms[i - first]), None)\n",
    ),
    Edit(
        "raft.log", "self.last_index += len(entries.terms)", "self.last_index = entries.last_index"
    ),
    Edit(
        "raft.follower",
        "node.commit_to(min(m.leader_commit, match_index))",
        "node.commit_index = max(node.commit_index, min(m.leader_commit, match_index))",
    ),
]
LEADER = [
    Edit(
        "raft.core",
        "self.handed_index += len(committed.terms)",
        "self.handed_index = committed.last_index",
    ),
    Edit("raft.replication", "            _stream(node, p)\n", "            _serve(node, p)\n"),
    Edit(
        "raft.replication",
        "def _stream(",
        "def _serve(node, follower):\n    _stream(node, follower)\n\n\ndef _stream(",
    ),
    Edit(
        "raft.progress",
        "if self.next_index <= index:\n                self.next_index = index + 1",
        "self.next_index = max(self.next_index, index + 1)",
    ),
]
PAXOS = [
    Edit(
        "paxos.acceptor",
        "max_bal is not None and message.ballot < max_bal",
        "not (max_bal is None or max_bal <= message.ballot)",
    ),
    Edit(
        "paxos.learner",
        "quorum(voters | {message.sender})",
        "quorum({*voters, message.sender})",
    ),
    Edit(
        "paxos.proposer",
        "max(votes).value",
        "sorted(votes, key=lambda vote: vote.ballot)[-1].value",
    ),
]


@pytest.mark.long
@pytest.mark.parametrize(
    ("edits", "calls"),
    [
        pytest.param(
            ELECTIONS,
            ["RequestVote, not leading", "VoteReply, not leading", "advance, leading"],
            id="elections",
            marks=pytest.mark.slow,
        ),
        pytest.param(
            FOLLOWER, ["AppendEntries, not leading"], id="follower", marks=pytest.mark.long
        ),
        pytest.param(
            LEADER, ["ready, leading", "AppendReply, leading"], id="leader", marks=pytest.mark.long
        ),
        pytest.param(PAXOS, [], id="paxos", marks=pytest.mark.slow),
    ],
)
def test_a_refactor_is_proved(edits, calls):
    with edited(*edits):
        proof = prove_calls(edits[0].module.split(".")[0], *calls)
    assert proof, CodeProofResult(proof)
    reached = {file.rpartition("/")[2].removesuffix(".py") for file in proof.reached}
    assert reached >= {edit.module for edit in edits}, "the proof has run the edited text"


@pytest.mark.slow
def test_an_acceptor_need_not_store_a_repeated_vote():
    stores = "self.state = AcceptorState(m.ballot, Proposal(m.ballot, m.value))"
    is_new = "self.state.max_vote is None or self.state.max_vote.ballot < m.ballot"
    with edited(Edit("paxos.acceptor", stores, f"if {is_new}: {stores}")):
        proof = prove_calls("paxos", "acceptor, Accept", nodes=2)
    assert proof, CodeProofResult(proof)


@pytest.mark.long
@pytest.mark.parametrize("nodes", [3, 4])
@pytest.mark.parametrize("name", PROVABLE)
def test_the_other_sizes_are_proved(name, nodes):
    """`.ci/run` proves any size. These proofs do not rest on the argument about watched nodes."""
    assert prove_impl(name, nodes=nodes)


@pytest.mark.parametrize(("nodes", "is_limited"), [(0, False), (3, False), (4, True)])
def test_only_larger_fixed_clusters_limit_the_size_of_phase_1(nodes, is_limited):
    assumed = " ".join(subject_of("paxos", nodes).assumptions)
    assert ("phase_1_quorum is at most 3" in assumed) == is_limited


@pytest.mark.slow
def test_ordinary_edits_keep_the_proof(tmp_path):
    state, progress = "impl/raft/state.py", "impl/raft/progress.py"
    sends = "        self.outbox.append(message)\n"
    _copy_with(
        tmp_path,
        (state, "\nCANDIDATE =", "import logging\n_log = logging.getLogger(__name__)\nCANDIDATE ="),
        (state, '"followers",', '"followers", "sent",'),
        (state, "self.ignored_messages = 0", "self.ignored_messages = self.sent = 0"),
        (state, sends, f"{sends}        self.sent += 1\n        _log.debug('sends %s', message)\n"),
        *[(f"impl/raft/{f}.py", "heartbeat_elapsed", "since_heartbeat") for f in ("state", "core")],
        (progress, "from enum", "from collections import deque\nfrom enum"),
        (progress, "inflight: list[int] = []", "inflight = deque()"),
    )
    calls = "start", "tick, leading", "advance, leading", "report_snapshot, leading"
    script = f"""if True:
        from tests.proofs.code.editing import prove_calls
        proof = prove_calls("raft", *{calls}, nodes=2)
        assert proof, (proof.refuted, [*proof.doubts])
        assert "{tmp_path}" in __import__("ionian.impl").impl.__file__"""
    ended = _python(tmp_path, "-c", script)
    assert ended.returncode == 0, ended.stderr


@pytest.mark.long
@pytest.mark.parametrize("files", [("state", "core"), ("state",)], ids=["whole", "forgotten use"])
def test_a_renamed_private_field_is_followed_unless_its_old_name_is_used(files, tmp_path):
    _copy_with(
        tmp_path,
        *[(f"impl/raft/{file}.py", "_writing", "_in_flight") for file in files],
        ("impl/raft/lease.py", "_batches", "_uncommitted"),
    )
    script = """if True:
        from tests.proofs.code.editing import prove_calls
        print(prove_calls("raft", "start", "advance, leading", nodes=1).verdict)"""
    ended = _python(tmp_path, "-c", script)
    assert ended.stdout.strip() == ("proved" if "core" in files else "inconclusive"), ended.stderr


@pytest.mark.long
def test_a_true_assert_is_open_until_it_has_the_offered_clause(monkeypatch):
    counts = "        self.election_elapsed += 1\n"
    with edited(Edit("raft.core", counts, f"{counts}        assert self.election_elapsed > 0\n")):
        proof = prove_calls("raft", "tick, not leading", nodes=2)
        (doubt,) = proof.doubts
        assert (proof.verdict, doubt.is_open_claim) == ("inconclusive", True)
        clause = eval(f"lambda w: {doubt.advice.split('`')[1]}")
        monkeypatch.setitem(of_raft.INVARIANT.clauses, clause, Claim("The timer counts up."))
        assert prove_calls("raft", "start", "tick, not leading", nodes=2)


@pytest.mark.parametrize(
    ("name", "calls"),
    [
        ("paxos", ["proposer, Nack"]),
        pytest.param(
            "raft",
            [
                f"{m}, not leading"
                for m in ("RequestVote", "VoteReply", "InstallSnapshot", "AppendReply")
            ],
            marks=pytest.mark.slow,
        ),
    ],
)
def test_the_imported_facts_are_those_that_the_proof_of_the_spec_shows(name, calls):
    proof = prove_calls(name, *calls)
    shown = {found.name for found in shipped_proof(proof.subject.spec).ir.of_kind("invariant")}
    assert proof
    assert len(proof.lemmas) == {"paxos": 4, "raft": 12}[name]
    assert set(proof.lemmas) <= shown


def test_a_claim_names_only_rules_of_its_spec():
    written = [
        v
        for module in (refinement, reads, writes)
        for v in vars(module).values()
        if isinstance(v, Claim)
    ]
    claims = {
        "raft": [*of_raft.INVARIANT.clauses.values(), *refinement._WAITS.values(), *written],
        "paxos": [
            c
            for invariant in (of_paxos.ACCEPTOR, of_paxos.PROPOSER, of_paxos.LEARNER)
            for c in invariant.clauses.values()
        ],
    }
    for name, found in claims.items():
        assert {claim.rule for claim in found} - {""} <= set(subject_of(name, 3).rules)


LEASE, READS = "impl/raft/lease.py", "impl/raft/reads.py"
HOLDS_ITS_END = [
    (LEASE, "    made: float", "    expires: float"),
    (LEASE, "self._clock()))", "self._clock() + self.duration))"),
    (LEASE, ".made + self.duration", ".expires"),
]
WITH_A_GUESS = {
    "a record's field": (
        [(LEASE, "    made: float", "    half_time: float"),
         (LEASE, "self._clock()))", "self._clock() + self.duration / 2))"),
         (LEASE, ".made + self.duration", ".half_time + self.duration / 2")],
        "propose, leading", "`made` is `Batch.half_time`", "`batches_precede_their_entries`",
    ),
    "a part of a name": (
        [(LEASE, "    first_index: int", "    before_first_index: int"),
         (LEASE, "Batch(first_index,", "Batch(first_index - 1,"),
         (LEASE, ".first_index <= index", ".before_first_index < index")],
        "propose, leading", "`Batch.before_first_index`", "`batches_precede_their_entries`",
    ),
    "a tuple's position": (
        [(READS, "node.read_round, read_index,", "read_index, node.read_round,"),
         (READS, "for read_round, read_index,", "for read_index, read_round,")],
        "read, leading", "`round` is item 0 of a tuple", "`waiting_reads_need_later_rounds`",
    ),
    "a renamed field": (
        [(LEASE, "old_end", "seen_at"), (LEASE, "() + self.wait", "()"),
         (LEASE, ">= self.seen_at", ">= self.seen_at + self.wait")],
        "tick, not leading", "`old_end` is `Lease.seen_at`", "into MOVED",
    ),
}  # fmt: skip


def report_after(folder, edits, name, *calls, nodes=2):
    """The verdict and the report for a copy with these edits."""
    edited_packages = {file.partition("/")[0] for file, _, _ in edits}
    _copy_with(folder, *edits, packages={"impl", *edited_packages})
    script = f"""if True:
        from ionian.report.assertions.code_proof_result import CodeProofResult
        from tests.proofs.code.editing import prove_calls
        proof = prove_calls("{name}", *{calls}, nodes={nodes})
        print(proof.verdict, CodeProofResult(proof))"""
    ended = _python(folder, "-c", script)
    assert ended.returncode == 0, ended.stderr
    return " ".join(ended.stdout.split())


@pytest.mark.long
@pytest.mark.parametrize("name", WITH_A_GUESS)
def test_a_guess_refutes_nothing_and_the_report_names_its_clause(name, tmp_path):
    edits, call, guess, clause = WITH_A_GUESS[name]
    report = report_after(tmp_path, edits, "raft", call)
    assert report.startswith("inconclusive"), report
    assert guess in report
    assert clause in report


@pytest.mark.long
@pytest.mark.parametrize(("more", "verdict"), [("", "proved"), (" + 1", "inconclusive")])
def test_a_batch_may_hold_the_end_of_its_lease(more, verdict, tmp_path):
    edits = [*HOLDS_ITS_END, (LEASE, ".expires", f".expires{more}")]
    report = report_after(tmp_path, edits, "raft", "propose, leading", "advance, leading")
    assert report.startswith(verdict), report


@pytest.mark.parametrize("parts", [READ, WRITE, BATCH, NOTICED])
def test_todays_records_need_no_guess_and_name_their_clauses(parts):
    with raft_view().in_use():
        assert parts.guesses(parts.record) == []
    clause, file = re.fullmatch(r"the clause `(\w+)` in (\S+)", parts._to_edit).groups()
    assert f"def {clause}(" in (ROOT / file).read_text()


@pytest.mark.long
def test_filters_of_the_batches_and_the_reads_are_proved():
    loop = (
        "while self._batches and self._batches[0].first_index <= index:\n"
        "            self.end = self._batches.popleft().made + self.duration"
    )
    filters = """done = [batch for batch in self._batches if batch.first_index <= index]
        if done:
            self.end = done[-1].made + self.duration
        self._batches = deque([batch for batch in self._batches if batch.first_index > index])"""
    waits = "    node.reads.append("
    drops = "    node.reads = [r for r in node.reads if r[2] != requester or r[3] != context]\n"
    with edited(Edit("raft.lease", loop, filters), Edit("raft.reads", waits, drops + waits)):
        proof = prove_calls("raft", "advance, leading", "read, leading", nodes=2)
    assert proof, CodeProofResult(proof)


def _ionian(folder, *words):
    return _python(folder, "-m", "ionian", *words)


def _python(folder, *words):
    environment = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{ROOT}"}
    return run_python(words, folder, environment)


def _copy_with(folder, *edits, packages=("impl", "conformance", "proofs")):
    for package in packages:
        if not (folder / package).exists():
            shutil.copytree(
                ROOT / package, folder / package, ignore=shutil.ignore_patterns("__pycache__")
            )
    for file, old, new in edits:
        assert old in (folder / file).read_text()
        (folder / file).write_text((folder / file).read_text().replace(old, new))


@pytest.mark.long
def test_the_manual_adds_a_field(tmp_path):
    (clause,) = re.findall(
        r"```python\n(.*?)```", (ROOT / "proofs/code/README.md").read_text(), flags=re.DOTALL
    )
    won = "    node.take_role(LEADER, node.id)\n"
    _copy_with(
        tmp_path,
        (
            "impl/raft/state.py",
            '        "followers",\n',
            '        "followers",\n        "elections_won",\n',
        ),
        (
            "impl/raft/state.py",
            "        self.ignored_messages = 0\n",
            "        self.ignored_messages = self.elections_won = 0\n",
        ),
        ("impl/raft/election.py", won, won + "    node.elections_won += 1\n"),
    )
    assert _ionian(tmp_path, "prove", "impl", "raft", "--nodes", "1").returncode == 0
    _copy_with(
        tmp_path,
        (
            "proofs/code/raft/fields.py",
            '"term_start": NUMBER,',
            '"term_start": NUMBER, "elections_won": NUMBER,',
        ),
        (
            "proofs/code/raft/invariant.py",
            "BUILT = (",
            textwrap.dedent(clause) + "\n\nBUILT = (",
        ),
    )
    assert _ionian(tmp_path, "prove", "impl", "raft", "--nodes", "1").returncode == 0
