"""A caller reads what the claims have read, also later and through other methods."""

import pytest

from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import Edit, edited, only_claims, prove_calls
from tests.proofs.code.test_refactors import report_after

pytestmark = [pytest.mark.inside, pytest.mark.slow]

READY = "ready, not leading"
VIEW = """
from ionian.impl.raft import Snapshot
from ionian.proofs.code.marks import reads

@reads("Raft.index")
def index(node) -> int: return node._own.last_index

@reads("Raft.term")
def term(node) -> int: return node._own.last_term

@reads("Raft.data")
def data(node) -> bytes: return node._own.data

@builds("Raft._own")
def own(node): return Snapshot(node.index, node.term, node.data)

@caches("""


def edit(module, old, new):
    return f"impl/raft/{module}.py", old, new.replace("$", old)


def in_ready(line):
    return edit("core", "        return ready\n", f"        {line}\n$")


def owns(value):
    line = "self.outbox: list[Message] = []"
    return edit("state", '"_peers",', '$ "_own",'), edit("state", line, f"$; self._own = {value}")


SKIPS = edit("entries", "class Entries:", "class Run:\n    _skip = 0\nclass Entries(Run):")
CASES = {
    "another class": (
        READY, 1, "Ready.committed is not",
        edit("ready", "class Role(", "class Batch(Entries):\n    def __len__(self): return 0\n$"),
        edit("ready", "committed: Entries", "$ | Batch"),
        edit("core", "import Ready,", "$ Batch,"),
        in_ready("if c := committed: ready.committed = Batch(first, c.terms, c.commands)"),
    ),
    "a property": (
        READY, 1, "Ready.members is not",
        edit("ready", "members: Members | None = None", "@property\n    def members(self): pass"),
    ),
    "a reused snapshot": (
        READY, 1, "Snapshot.last_index changes",
        *owns("Snapshot(0, 0, b'')"),
        edit("storage", "frozen=True, slots=True)\nclass Snapshot", "slots=True)\nclass Snapshot"),
        edit("storage", "self._snapshot = snapshot",
             "self._snapshot = Snapshot(snapshot.last_index, snapshot.last_term, snapshot.data)"),
        in_ready("if s := log.snapshot: ready.snapshot = o = self._own; "
                 "o.last_index, o.last_term, o.data = s.last_index, s.last_term, s.data"),
        ("proofs/code/raft/view.py", "@caches(", VIEW),
    ),
    "an attribute in a Ready": (
        READY, 1, "Entries._skip is set", SKIPS,
        in_ready("if c := committed: ready.committed = c = membership.Entries("
                 "first, c.terms, c.commands); c._skip = 1"),
    ),
    "an attribute in a message": (
        "report_snapshot, leading", 2, "Entries._skip is set", SKIPS,
        edit("replication", "    p = node.progress.get(follower)\n",
             "$    run = Entries(1, [], []); run._skip = 1\n"
             "    if p and not (node.read_round_open or p.match_index or node.commit_index):\n"
             "        node.send(AppendEntries(node.current_term, "
             "node.id, p.id, 0, 0, run, 0, node.read_round))\n"),
    ),
    "a snapshot without its data": (
        "start", 1, "returns what it holds",
        edit("storage", "return self._snapshot",
             "$ and Snapshot(self._snapshot.last_index, self._snapshot.last_term, b'')"),
    ),
    "a storage that limits a read": (
        "start", 1, "returns what it holds",
        edit("storage", "return Entries(first,", "high = min(high, low + 4096); $"),
    ),
    "a storage that refuses an empty read": (
        "start", 1, "StorageError", edit("storage", "if low < 0 or", "$ last < first or"),
    ),
    "an index that counts from the end": (
        "start", 1, "returns what it holds",
        edit("storage", "position = index - self._first",
             "if index == -1: index = self.last_index()\n        $"),
    ),
    "a read that ends before it begins": (
        "tick, not leading", 1, "nothing that is being written",
        edit("core", "    def tick(self) -> None:\n",
             "$        if self.log.snapshot is None and self.log.first_index() < self.log.offset:\n"
             "            self.log._storage.entries(self.log.first_index(), -1)\n"),
    ),
    "late data during a write": (
        "out_of_turn, not leading", 0, "state machine follows the last one",
        edit("core", "# A state that happens",
             "if self._writing is not None and self.log.snapshot is None: "
             "self.handed_index += max(self.log.first_index() - 1 - index, 0)\n        $"),
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_the_edit_is_not_proved(name, tmp_path):
    call, nodes, complaint, *edits = CASES[name]
    report = report_after(tmp_path, edits, "raft", call, nodes=nodes)
    assert complaint in report, report


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        ("self._commands[low:high]", "tuple($)", "Entries.commands has another type"),
        (
            "position = index - self._first",
            "if index < 0: self._terms = tuple(self._terms)\n        $",
            "_terms may hold a value outside its shape",
        ),
    ],
    ids=["returned", "stored"],
)
def test_a_read_of_the_storage_changes_no_class(old, new, complaint):
    with edited(Edit("raft.storage", old, new.replace("$", old))), only_claims():
        proof = prove_calls("raft", "start", nodes=1)
    assert complaint in " ".join(str(CodeProofResult(proof)).split())


def test_a_ready_needs_no_slots(tmp_path):
    plain = edit("ready", "(slots=True)\nclass Ready", "\nclass Ready")
    assert report_after(tmp_path, [plain], "raft", READY, nodes=1).startswith("proved")
