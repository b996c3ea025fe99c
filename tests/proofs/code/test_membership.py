"""The proof with membership changes: what it proves, and which bugs it refutes."""

from dataclasses import replace

import pytest

from ionian.checks.code_proofs import DEFAULT_NODES, reproduction, subject_of
from ionian.cli.main import run
from ionian.impl.raft import Raft
from ionian.impl.raft.configurations import Configurations
from ionian.model_check.prove_code.proving import retries
from ionian.proofs.code.raft.membership.obligations import SUFFIX
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.conformance.mutants.recovery_mutants import LAX
from tests.conformance.mutants.reported_mutants import MEMBERS_AND_LEASES, UNFINISHED_WORK
from tests.conformance.mutants.rule_mutants import BREAKING_RULES
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls, refute_calls

pytestmark = [pytest.mark.inside, pytest.mark.usefixtures("unshortened_counterexamples")]


def refuted(call):
    """The sentence of the claim that fails by default. The report's Python must fail, too."""
    proof = refute_calls("raft", call, nodes=DEFAULT_NODES)
    assert proof.verdict == "refuted", str(CodeProofResult(proof))
    with pytest.raises(AssertionError, match="This claim fails"):
        exec(reproduction(proof), {})
    return proof.refuted.counterexample.claim.sentence


def test_paxos_has_no_such_proof(capsys):
    assert run(["prove", "impl", "paxos", "--membership-changes"]) == 2
    assert "the members of paxos never change" in capsys.readouterr().err


def test_the_default_has_each_call_once_and_must_reach_all_code():
    default, fixed, changing = (
        [each.name.removesuffix(SUFFIX) for each in subject_of("raft", *how).obligations]
        for how in ([DEFAULT_NODES], [3], [3, True])
    )
    assert default == changing
    assert set(fixed) < set(default) == subject_of("raft", DEFAULT_NODES).coverage.obligations


@pytest.mark.slow
def test_the_verdict_names_the_number_of_ids():
    proof = prove_calls("raft", "interface", "batches", nodes=DEFAULT_NODES)
    text = " ".join(str(CodeProofResult(proof)).split())
    assert "for any number of ids checked: " in text
    assert "with membership changes and leases" in text
    proof.subject = replace(subject_of("raft", 4, True), obligations=proof.subject.obligations)
    text = str(CodeProofResult(proof))
    assert "durable-raft, for 4 ids\nchecked: " in text
    assert "\n  with membership changes" in text


@pytest.mark.long
def test_a_bug_that_needs_four_ids_is_refuted_with_four():
    stay = "len(set(old_voters) & set(goal.voters))"
    is_simple = f"2 * {stay} > max(len(old_voters), len(goal.voters))"
    with edited(
        Edit("raft.membership", "goal.voters == old_voters", is_simple),
        Edit(
            "raft.membership",
            "if is_joint or",
            "if node.commit_index < node.term_start or is_joint or",
        ),
    ):
        proof = refute_calls("raft", "change_members, leading", nodes=DEFAULT_NODES)
    assert (proof.verdict, proof.nodes) == ("refuted", 4)


@pytest.mark.long
@pytest.mark.parametrize("valid", ["0 <= n < LIMIT", "0 < n <= LIMIT"])
def test_an_invalid_id_must_be_refused(valid):
    with edited(Edit("raft.membership", "0 < n < LIMIT", valid)):
        assert "invalid id" in refuted("change_members, leading")


AS_LOOPS = {
    "if any(type(n) is not int or not 0 < n < LIMIT for n in nodes):": """for n in nodes:
      if type(n) is not int or not 0 < n < LIMIT:""",
    "[known.get(n) or Progress(n, node.log.last_index) for n in sorted(nodes)]": """[]
    followers = []
    for n in sorted(nodes):
        found = known.get(n)
        if found is None:
            found = Progress(n, node.log.last_index)
        followers.append(found)
    node.followers = followers""",
    "return all(p.match_index >= node.catch_up_index for p in node.followers if p.id in new)": """
    for p in node.followers:
        if p.id in new and p.match_index < node.catch_up_index:
            return False
    return True""",
    "goal.voters == old_voters": "not has_new_voters and set(old_voters).issubset(goal.voters)",
    "nodes.update(_previous(node).nodes)": "nodes |= set(_previous(node).nodes)",
}


@pytest.mark.long
def test_a_refactor_of_the_changes_is_proved_for_any_ids(monkeypatch):
    monkeypatch.setattr(retries, "SIZES", ())
    with edited(*[Edit("raft.membership", *pair) for pair in AS_LOOPS.items()]):
        proof = prove_calls(
            "raft", "change_members, leading", "ready, leading", nodes=DEFAULT_NODES
        )
    assert proof, str(CodeProofResult(proof))


@pytest.mark.long
def test_a_tick_that_reads_a_half_written_storage_is_refuted(monkeypatch):
    """As 0.3.0 had it: the method has another parameter than its summary."""
    guard = "if self.snapshot is not None:\n            return  # the caller"
    asks = "return self.configurations.forget_compacted(self._storage)  #"
    reads = """gone = bisect_left(self._indexes, storage.first_index()) - 1
        snapshot = storage.snapshot() if gone > 0 else None
        if snapshot is None:
            return"""
    module = "raft.configurations"
    monkeypatch.setattr(Configurations.forget_compacted, "__annotations__", {"storage": "Storage"})
    with edited(
        Edit("raft.log", guard, asks),
        Edit(module, "forget_compacted(self, snapshot", "forget_compacted(self, storage"),
        Edit(module, "gone = self.replaced_by(snapshot.last_index)", reads),
    ):
        assert "being written" in refuted("tick, not leading")


INJECTED = {m.name: m for m in (*MEMBERS_AND_LEASES, *UNFINISHED_WORK, *BREAKING_RULES, *LAX)}


@pytest.mark.slow
def test_a_start_that_asks_twice_for_the_snapshot_is_refuted():
    with INJECTED["a start asks for the snapshot twice"].in_place():
        assert "configuration" in refuted("start")


IN_SUMMARIZED_CODE = [
    ("encoding", "members", "_ids(found[2]), _ids(found[3])", "_ids(found[3]), _ids(found[2])"),
    ("batches", "members", "match, commands)", "match, commands[1:])"),
    ("members", "members", "*self.old_voters, *self.learners", "*self.learners"),
    ("quorums", "quorum", "return min(index, self._old", "return max(index, self._old"),
    ("configurations", "configurations", "if index <= self.index", "if index < self.index"),
]
ELSEWHERE = [
    ("configurations", "configurations", "first_index + position", "first_index + position + 1"),
    ("configurations", "configurations", "del self._members[:gone]", "pass"),
    ("configurations", "configurations", "self._indexes[:2]", "self._indexes[:1]"),
    ("configurations", "configurations", ", self.latest.old_voters)", ")"),
    ("start", "log", "while first <= self.last_index", "while first < self.last_index"),
    ("change_members, leading", "membership", "is_joint or not is_committed(node)", "is_joint"),
    ("change_members, leading", "membership", "if is_joint or not", "if not"),
    ("change_members, leading", "membership", "goal.voters == old_voters", "not has_new_voters"),
    ("ready, not leading", "membership", "at(committed.last_index)", "latest"),
    ("read, leading", "reads", "node.voters.nodes ==", "node.members.voters =="),
    ("out_of_turn, not leading", "removal", "node.id in _known(node) and not", "not"),
    ("ReadRequest, not leading", "removal", "x = node.commit_index", "x = node.log.last_index"),
    ("ReadRequest, not leading", "removal", "at(index).nodes", "at(index).voters"),
    ("AppendEntries, leading", "log", "else max(commands)", "else commands[0]"),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("call", "module", "old", "new"),
    [*IN_SUMMARIZED_CODE, *[pytest.param(*case, marks=pytest.mark.long) for case in ELSEWHERE]],
)
def test_a_wrong_edit_is_refuted(call, module, old, new):
    with edited(Edit(f"raft.{module}", old, new)):
        assert refuted(call)


@pytest.mark.long
def test_a_notice_has_its_claim_whichever_object_holds_its_context():
    with edited(
        Edit("raft.removal", "YOU_WERE_REMOVED, index)", 'MARK + b"you are none", index + 1)')
    ):
        assert "told of its removal" in refuted("ReadRequest, not leading")


@pytest.mark.long
@pytest.mark.parametrize(
    ("call", "old", "new"),
    [
        ("ReadReply", "m.context == YOU_WERE_REMOVED and ", ""),
        ("ReadReply", "m.read_index, m.term", "m.read_index, node.current_term"),
        ("out_of_turn", "(index - 1, term)", "(index, term)"),
    ],
)
def test_the_receiver_of_a_notice_has_its_claims(call, old, new):
    with edited(Edit("raft.removal", old, new)):
        assert "notice" in refuted(f"{call}, not leading")


@pytest.mark.slow
def test_a_notice_answers_no_read():
    with edited(
        Edit(
            "raft.core", "handle_answer(node, m)\n    else:", "handle_answer(node, m)\n    if True:"
        )
    ):
        assert "only a read that has arrived" in refuted("ReadReply, not leading")


@pytest.mark.slow
@pytest.mark.parametrize(
    "test",
    ["list(voters) and list(voters)", "list(voters) and not learners"],
)
def test_an_iterable_is_also_a_collection(test):
    first = "membership.change_members("
    with edited(Edit("raft.core", first, f"if {test}: self.commit_index += 1\n        {first}")):
        assert "commit index" in refuted("change_members, not leading")


@pytest.mark.slow
@pytest.mark.parametrize("defaults", [(None,), None])
def test_the_learners_may_be_omitted(defaults, monkeypatch):
    monkeypatch.setattr(Raft.change_members, "__defaults__", defaults)
    assert doubts_for_any_size("raft", "change_members, not leading")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("wrong", "reason"),
    [
        ("p.match_index = -1", "`match_index` for each follower"),
        ("p.next_index += 2", "at most one beyond the log"),
        ("p.send_snapshot(0, 7)", "`snapshot_term` is the term"),
        ("p.read_round = 1", "has answered that round"),
        ("p.sent_commit = None", "outside its shape"),
    ],
)
def test_a_peer_that_may_become_a_follower_has_all_claims(wrong, reason):
    make = f"def _new(*given):\n    p = Progress(*given)\n    {wrong}\n    return p\n\n"
    with edited(
        Edit("raft.membership", "or Progress(", "or _new("),
        Edit("raft.membership", "def proceed(", f"{make}def proceed("),
    ):
        (doubt,) = doubts_for_any_size("raft", "advance, not leading")
    assert reason in doubt.reason


@pytest.mark.long
def test_a_comprehension_may_read_an_iterable():
    with edited(Edit("raft.core", "list(learners)", "[n for n in learners]")):
        assert prove_calls("raft", "change_members, not leading", nodes=DEFAULT_NODES)


@pytest.mark.long
@pytest.mark.parametrize(("module", "name"), [("raft.membership", "n"), ("raft.config", "v")])
def test_true_is_no_id(module, name):
    with edited(Edit(module, f"type({name}) is not int", f"not isinstance({name}, int)")):
        assert "cannot encode" in refuted("encoding")


@pytest.mark.long
def test_a_bug_that_needs_a_long_log_is_open():
    with edited(Edit("raft.log", "+= len(page.terms)", "+= len(page.terms) + (first > 1000)")):
        (doubt,) = prove_calls("raft", "start", nodes=DEFAULT_NODES).doubts
    assert "finds each configuration in its storage" in doubt.reason


@pytest.mark.long
def test_a_summary_takes_only_the_keywords_of_the_real_function():
    def outcome(keyword):
        with edited(
            Edit("raft.members", "has_members(commands:", "has_members(batch:"),
            Edit("raft.members", "max(commands)", "max(commands := batch)"),
            Edit("raft.core", "has_members(commands)", rarely.format(keyword)),
        ):
            return prove_calls("raft", "propose, not leading", nodes=DEFAULT_NODES)

    rarely = "has_members({}=commands) if self.current_term == 6 else has_members(commands)"
    assert outcome("commands").refuted
    (proved,) = outcome("batch").proved
    assert "ionian.impl.raft.members:has_members" in proved.executed, "a new name repeats the proof"


@pytest.mark.long
@pytest.mark.parametrize("kept", ["voters", "log.configurations", "log.configurations.at"])
def test_a_constant_must_not_hold_what_a_change_replaces(kept):
    last = "self.ignored_messages = 0"
    with edited(Edit("raft.state", last, f"{last}; self._peers = self.{kept}")):
        (doubt,) = prove_calls("raft", "start", nodes=DEFAULT_NODES).doubts
    assert doubt.reason == "Raft._peers may hold a value outside its shape"


CAUGHT_BY = {
    "quorums": ["old voters do not count for a commit"],
    "tick, not leading": ["a tick reads the storage while a snapshot is written"],
    "compact, not leading": ["a snapshot has the latest configuration"],
    "advance, leading": [
        "the only voter commits alone, although an entry adds voters",
        "old voters do not count for a read",
    ],
    "advance, not leading": ["old voters do not count in an election"],
    "InstallSnapshot, leading": [
        "a deleted configuration outlives a snapshot from before the first change",
        "a deleted configuration outlives a snapshot that ends before it",
    ],
    "ready, leading": [
        "all voters change in one entry",
        "a joint configuration is followed by another one",
        "a new leader leaves a joint configuration before it is committed",
    ],
    "AppendEntries, leading": ["a deleted configuration stays in use"],
}


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize(
    ("call", "name"), [(call, name) for call, names in CAUGHT_BY.items() for name in names]
)
def test_an_injected_bug_is_refuted(call, name):
    with INJECTED[name].in_place():
        assert refuted(call)


@pytest.mark.long
@pytest.mark.mutants
def test_a_bug_that_slices_the_members_keeps_the_proof_open():
    """Only a proof for a given size can follow a slice, and the default has no size."""
    bug = INJECTED["a second learner is promoted before the first promotion is committed"]
    with bug.in_place():
        doubts = doubts_for_any_size("raft", "ready, leading")
    assert any("not modelled for any number of nodes" in doubt.reason for doubt in doubts)
