"""`python -m benchmarks.conflict_hints`: a large scope of Raft with fast backtracking.

The edited spec should take at most twice the processor time of the shipped one. Each check has one
worker and an empty cache.
"""

import tempfile
from pathlib import Path

from benchmarks.code_proofs import run_command
from benchmarks.page import ROOT, BenchmarkError

_REFUSAL = " " * 16 + "self.append_replies |= {AppendReply(self.current_term[n], n, False, Index(0)"
_HINT = """\
                hint = self.log[n].last + 1
                if m.prev_log_index <= self.log[n].last:
                    other = self.term_at(n, m.prev_log_index)
                    hint = min(i for i in self.log[n].indices() if self.log[n][i].term == other)
"""
_FIELD = "    match_index: Index\n"
_EDITS = {
    _FIELD: f"{_FIELD}    conflict_index: Index = Index(0)\n",
    _REFUSAL: f"{_HINT}{_REFUSAL}, hint",
    "self.next_index[n, m.follower] - 1,": "m.conflict_index,",
}


def with_hints() -> str:
    """The text of `spec/raft.py`, in which a refusal says where the leader should retry."""
    text = (ROOT / "spec" / "raft.py").read_text(encoding="utf-8")
    for old, new in _EDITS.items():
        if text.count(old) != 1:
            raise BenchmarkError(f"spec/raft.py no longer has `{old.strip()}`; adapt the edit")
        text = text.replace(old, new)
    return text


def _seconds_for(spec: str) -> float:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "hints.py").write_text(with_hints(), encoding="utf-8")
        command = f"check {spec} --terms 4 --index 2 --workers 1"
        return run_command(command, code=folder, cache=folder).processor_seconds


def main() -> None:
    """Measure, and print the ratio."""
    shipped = _seconds_for("raft")
    edited = _seconds_for("hints.py")
    print(f"{edited:.1f} s beside {shipped:.1f} s, {edited / shipped:.2f} times (target 2)")


if __name__ == "__main__":
    main()
