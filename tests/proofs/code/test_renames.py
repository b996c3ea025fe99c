"""A renamed or moved inner name keeps the proof, and no line of the view hides an unsafe edit."""

import re
from enum import EnumType
from types import FunctionType

import pytest

from ionian.impl.raft import progress
from ionian.model_check.prove_code.views.inner_names import InnerNames, Like
from ionian.proofs.code.raft import inner
from ionian.proofs.code.raft.abstract import raft_view
from tests.conformance.test_imports import inner_names
from tests.proofs.code.editing import Edit, edited, prove_calls
from tests.proofs.code.test_refactors import ROOT, _copy_with, _ionian, _python, report_after
from tests.proofs.code.test_views import viewed

pytestmark = pytest.mark.inside

CLASSES = {
    "Progress": "Follower", "Flow": "Mode", "Lease": "ReadLease", "Voters": "Electorate",
    "Configurations": "History", "State": "Base", "Log": "RaftLog", "Batch": "Group",
}  # fmt: skip
OTHERS = {
    "has_members": "any_change", "without_members": "rest", "_ENCODED": "_PATTERN",
    "MARK": "PREFIX", "LIMIT": "BOUND", "SNAPSHOT": "TRANSFER", "PROBE": "SEARCH",
    "is_quorum": "decides", "is_veto": "blocks", "reached_by_quorum": "agreed",
    "changed_by": "has_changed", "replaced_by": "outdated", "forget_compacted": "_trim",
    "become_follower": "follow", r"(?<=[.\"])latest": "current", r"(?<=[.\"])majority": "needed",
}  # fmt: skip
MODULES = {
    "progress": "peer", "quorum": "electorate", "lease": "read_lease", "members": "encoding",
    "configurations": "history", "trace_lines": "json_trace", "core": "node",
}  # fmt: skip


def rename(folder, core, names=None, modules=None, aliases=()):
    """In a copy. Each of `aliases` gets a new name, and the package exports both."""
    _copy_with(folder)
    package = folder / "impl" / core
    for file in package.glob("*.py"):
        text = file.read_text()
        for old, new in (names or {}).items():
            text = re.sub(rf"\b{old}\b", new, text)
        for old in aliases:
            if re.search(rf"^(class|def) {old}\b", text, re.M):
                text = re.sub(rf"(?<!import )(?<!raft\.)\b{old}\b(?!\")", f"New{old}", text)
                # `messages.py` ends with an import of a module that needs the alias.
                before, last_import, rest = text.partition("# Programs import these from here")
                text = f"{before}\n\n{old} = New{old}\n{last_import}{rest}"
                with (package / "exports").open("a") as exports:
                    exports.write(f"from ionian.impl.{core}.{file.stem} import New{old}\n")
        file.write_text(text)
    if aliases:
        with (package / "__init__.py").open("a") as exports:
            exports.write((package / "exports").read_text())
    for old, new in (modules or {}).items():
        (package / f"{old}.py").rename(package / f"{new}.py")
        for file in (folder / "impl").rglob("*.py"):
            text = file.read_text().replace(f"impl.{core}.{old} ", f"impl.{core}.{new} ")
            file.write_text(text)


def append(folder, file, text):
    with (folder / file).open("a") as opened:
        opened.write(text)


def into_moved(folder, lines):
    append(folder, "proofs/code/raft/view.py", f"MOVED = {{{lines}}}\n")


def test_the_trusted_files_import_only_public_names():
    files = [file for file in (ROOT / "proofs/code").rglob("*.py") if file.name != "view.py"]
    assert len(files) > 50
    assert [name for file in files for name in inner_names(file.read_text())] == []


@pytest.mark.long
def test_renamed_classes_functions_and_modules_need_no_edit(tmp_path):
    rename(tmp_path, "raft", CLASSES | OTHERS, MODULES)
    calls = "interface", "batches", "report_snapshot, leading"
    report = report_after(tmp_path, [], "raft", *calls, nodes=0)
    assert report.startswith("proved"), report
    assert "view: Progress is taken to be `Follower` now" in report
    assert "view: Voters.is_veto is taken to be `blocks` now" in report


@pytest.mark.long
def test_the_contracts_and_the_runs_follow_the_renames(tmp_path):
    rename(tmp_path, "raft", CLASSES | OTHERS, MODULES)
    calls = "encoding", "quorums", "configurations", "start", "VoteReply, not leading"
    report = report_after(tmp_path, [], "raft", *calls, nodes=0)
    assert report.startswith("proved"), report
    ended = _ionian(tmp_path, "refine", "impl", "raft", "--seed", "3")
    assert ended.returncode == 0
    assert "not evaluated" not in ended.stdout


PUBLIC = {
    "raft": "Raft Config Entries Snapshot Members MemoryStorage Ready Role TraceLines members_in",
    "paxos": "Acceptor Proposer Learner Config AcceptorState Ballot Promise Nack weighted",
}


@pytest.mark.long
def test_raft_may_keep_old_names_as_aliases_and_old_modules_as_shims(tmp_path):
    aliases = [*PUBLIC["raft"].split(), "AppendEntries"]
    rename(tmp_path, "raft", {"Progress": "Follower"}, {"progress": "peer"}, aliases)
    append(tmp_path, "impl/raft/progress.py", "from .peer import Follower as Progress\n")
    calls = "interface", "configurations", "InstallSnapshot, leading", "NewAppendEntries, leading"
    report = report_after(tmp_path, [], "raft", *calls, nodes=0)
    assert report.startswith("proved"), report
    assert "view:" not in report


@pytest.mark.long
def test_paxos_keeps_its_whole_proof(tmp_path):
    names = {"LIMIT": "BOUND", "Machine": "Durable", "Receiver": "Role"}
    rename(tmp_path, "paxos", names, {"machine": "durable"}, PUBLIC["paxos"].split())
    append(tmp_path, "impl/paxos/checks.py", "LIMIT = BOUND\n")  # for Multi-Paxos
    report = report_after(tmp_path, [], "paxos", nodes=0)
    assert report.startswith("proved"), report


@pytest.mark.long
def test_a_function_may_remain_only_for_another_core(tmp_path):
    call = "next_ballot(self.config.id, own, self._highest_seen)"
    inlined = "Ballot(max(own, self._highest_seen or own).round + 1, self.config.id)"
    edits = [("impl/paxos/proposer.py", call, inlined)]
    report = report_after(tmp_path, edits, "paxos", nodes=0)
    assert report.startswith("proved"), report


# --- Wrong lines

_NO_MAJORITY = "len(voters) // 2 + 1", "len(voters) // 2"
_FORGETS_THE_OLD = "self._old is not None and not self._old.is_quorum(nodes)", "False"
_MISSES_THE_FIRST = "_ENCODED.match, commands)", "_ENCODED.match, commands[1:])"
_ACKNOWLEDGES_MORE = "self.match_index = index\n", "self.match_index = index + 1\n"
_HAS_NO_END = "return left > 0", "return True"
_STAYS = "if index <= self.index:", "if index < self.index:"
_VOTE, _SNAPSHOT = "VoteReply, not leading", "InstallSnapshot, not leading"
CHEATS = {
    "Voters": ("quorum", _NO_MAJORITY, "configurations", "voters may hold a value outside"),
    "Voters.is_quorum": ("quorum", _FORGETS_THE_OLD, _VOTE, "`become_leader` is possible"),
    "Configurations": ("configurations", _STAYS, "the view", "no longer has Raft.log.config"),
    "Configurations.truncate": ("configurations", _STAYS, _SNAPSHOT, "sorted by their indexes"),
    "has_members": ("members", _MISSES_THE_FIRST, "propose, leading", "A new entry has the voters"),
    "Progress": ("progress", _ACKNOWLEDGES_MORE, _VOTE, "expects no Progress"),
    "Lease": ("lease", _HAS_NO_END, "the view", "no longer has Raft.read_lease"),
}
"""For each name: its module, an unsafe edit, the obligation that stays open, and why."""


@pytest.mark.long
@pytest.mark.parametrize("label", CHEATS)
def test_a_line_that_points_to_a_correct_copy_hides_no_unsafe_edit(label, tmp_path):
    module, edit, call, says = CHEATS[label]
    _copy_with(tmp_path)
    file, name = f"impl/raft/{module}.py", label.rpartition(".")[2]
    indent = " " * 4 * ("." in label)
    definition = rf"^{indent}(?:class|def) {name}\b.*\n(?:(?:{indent} .*)?\n)*"
    (right,) = re.findall(definition, (tmp_path / file).read_text(), re.M)
    _copy_with(tmp_path, (file, *edit))
    append(tmp_path, file, "\n" + re.sub(rf"\b{name}\b", "Decoy", right))
    into_moved(tmp_path, f'"{label}": "Decoy"')
    script = f"""if True:
        from tests.proofs.code.editing import doubts_for_any_size
        print(*[doubt.reason for doubt in doubts_for_any_size("raft", "{call}")])"""
    ended = _python(tmp_path, "-c", script)
    assert says in ended.stdout, ended.stdout + ended.stderr


@pytest.mark.long
def test_exchanged_methods_fail_their_contract(tmp_path):
    _copy_with(tmp_path)
    into_moved(tmp_path, '"Voters.is_quorum": "is_veto", "Voters.is_veto": "is_quorum"')
    report = report_after(tmp_path, [], "raft", "quorums", nodes=0)
    assert report.startswith("refuted"), report
    assert "The view may be at fault too" in report


@pytest.mark.long
def test_the_summary_does_not_answer_to_the_old_name_of_a_method(tmp_path):
    edit = "impl/raft/quorum.py", "is_quorum", "decides"
    report = report_after(tmp_path, [edit], "raft", "VoteReply, not leading", nodes=0)
    assert report.startswith("inconclusive"), report


@pytest.mark.long
def test_a_guess_refutes_nothing_until_the_view_confirms_it(tmp_path):
    rename(tmp_path, "raft", {"Voters": "Electorate"})
    edits = [("impl/raft/quorum.py", *_NO_MAJORITY)]
    report = report_after(tmp_path, edits, "raft", "quorums", nodes=0)
    assert report.startswith("inconclusive"), report
    (line,) = set(re.findall(r"put (\S+ \S+) into MOVED", report))
    into_moved(tmp_path, line)
    assert report_after(tmp_path, [], "raft", "quorums", nodes=0).startswith("refuted")


@pytest.mark.long
def test_the_code_cannot_narrow_the_assumption_about_numbers(tmp_path):
    edit = "impl/paxos/checks.py", "1 << 63", "100"
    report = report_after(tmp_path, [edit], "paxos", "acceptor, Prepare", nodes=1)
    assert report.startswith("refuted"), report


@pytest.mark.long
def test_a_summary_of_voters_takes_only_the_real_keywords():
    rarely = "is_quorum(nodes=granted_by) if node.current_term == 77 else node.voters.is_quorum("
    renamed = [
        Edit("raft.quorum", "def is_quorum(self, nodes:", "def is_quorum(self, some:"),
        Edit("raft.quorum", "        # Rule: a joint configuration needs both majorities.\n"
             "        # Some", "        nodes = some\n        # Some"),
    ]  # fmt: skip
    with edited(*renamed, Edit("raft.election", "is_quorum(granted_by", f"{rarely}granted_by")):
        assert not prove_calls("raft", "VoteReply, not leading", nodes=0)


# --- Messages


@pytest.mark.long
def test_one_message_has_the_line_for_each_name_that_cannot_be_guessed(tmp_path):
    methods = {name: f"x_{name}" for name in ("see", "may_commit", "covers_read", "old_end")}
    rename(tmp_path, "raft", {"Lease": "ReadLease", "has_members": "any_change", **methods})
    _copy_with(tmp_path, ("impl/raft/members.py", "commands: list[bytes]", "commands: list"))
    ended = _ionian(tmp_path, "prove", "impl", "raft", "--workers", "1")
    assert ended.returncode == 3
    assert ended.stdout.startswith("proofs/code/raft/view.py: the code no longer has Lease and has")
    assert 'MOVED = {\n    "Lease": "...",' in ended.stdout
    assert ended.stdout.count("MOVED =") == 1
    assert _ionian(tmp_path, "refine", "impl", "raft", "--seed", "3").returncode == 0
    into_moved(tmp_path, '"Lease": "ReadLease", "has_members": "any_change"')
    assert report_after(tmp_path, [], "raft", "batches", "start", nodes=0).startswith("proved")


def _names_with(line, folder):
    (folder / "view.py").write_text(f"MOVED = {{{line}}}")
    return InnerNames(folder / "view.py", "ionian.impl.raft")


@pytest.mark.parametrize(
    ("name", "says"), [("Flaw", "did you mean `Flow`"), ("Progress", "of the same kind")]
)
def test_a_wrong_name_is_reported_with_its_line(name, says, tmp_path):
    with pytest.raises(ImportError, match=rf"view.py:1: `Mode` is not `{name}`.*{says}"):
        _names_with(f'"Mode": "{name}"', tmp_path).find(Mode=Like(EnumType))


def test_a_guess_takes_no_public_name_and_none_that_the_proof_knows(tmp_path):
    names = _names_with("", tmp_path)
    names.find(Mode=Like(EnumType), Other=Like(EnumType), gone=Like(FunctionType, "str->complex"))
    assert names.get("Mode") is progress.Flow
    with pytest.raises(ImportError, match="no longer has Other and gone"):
        names.demand("gone")


@pytest.mark.parametrize("label", ["State", "LIMIT", "MARK"])
def test_a_view_has_no_say_in_a_name_that_the_proof_trusts(label, tmp_path):
    with viewed("raft", f'\nMOVED = {{"{label}": "Raft"}}', tmp_path):
        assert "expected a class and a field" in raft_view().problem.reason


def test_no_proof_is_reused_for_another_choice_of_names(monkeypatch):
    before = raft_view().digest
    monkeypatch.setitem(inner.NAMES.found, "has_members", "log.size")
    assert raft_view().digest != before
