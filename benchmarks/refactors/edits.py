"""Ten ordinary edits of `impl/raft`. None changes its behaviour."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from benchmarks.page import BenchmarkError


@dataclass(frozen=True)
class Edit:
    """A file of `impl/raft`, and the new text for each occurrence of some old ones."""

    file: str
    replacements: Mapping[str, str]

    @contextmanager
    def applied(self, checkout: Path) -> Iterator[None]:
        """Edit the file, and restore it afterwards."""
        path = checkout / "impl" / "raft" / self.file
        text = original = path.read_text(encoding="utf-8")
        for old, new in self.replacements.items():
            if old not in text:
                raise BenchmarkError(f"{path} has no {old!r}; choose another edit")
            text = text.replace(old, new)
        path.write_text(text, encoding="utf-8")
        try:
            yield
        finally:
            path.write_text(original, encoding="utf-8")


_GRANT = """def _vote_for(node: State, peer: int) -> None:
    node.voted_for = peer
    node.reset_election_timer()


"""

EDITS = {
    "quorum": Edit("quorum.py", {"held.sort(reverse=True)": "held = sorted(held, reverse=True)"}),
    "vote": Edit(
        "election.py",
        {
            "node.voted_for in (None, m.sender)": (
                "node.voted_for is None or node.voted_for == m.sender"
            ),
            "node.voted_for = m.sender\n        node.reset_election_timer()": (
                "_vote_for(node, m.sender)"
            ),
            "def _answer_pre_vote(": f"{_GRANT}def _answer_pre_vote(",
        },
    ),
    "store": Edit(
        "log.py", {"self.last_index += len(entries.terms)": "self.last_index = entries.last_index"}
    ),
    "use-min": Edit(
        "replication.py",
        {
            "commit_index if commit_index < last_index else last_index": (
                "min(commit_index, last_index)"
            )
        },
    ),
    "rename-function": Edit("replication.py", {"_back_off(": "_step_back("}),
    "inline-variable": Edit(
        "election.py",
        {
            "    has_next_term = node.current_term < LIMIT - 1\n": "",
            "and has_next_term": "and node.current_term < LIMIT - 1",
        },
    ),
    "guard-clause": Edit(
        "log.py",
        {
            "return run if fits else _beginning(run, max_bytes)": (
                "if fits:\n            return run\n        return _beginning(run, max_bytes)"
            )
        },
    ),
    "split-comparison": Edit(
        "log.py",
        {
            "return (last_term, last_index) >= (self.last_term, self.last_index)": (
                "if last_term != self.last_term:\n"
                "            return last_term > self.last_term\n"
                "        return last_index >= self.last_index"
            )
        },
    ),
    "rename-constant": Edit("election.py", {"NO_COMMAND": "EMPTY_COMMAND"}),
    "reorder": Edit(
        "replication.py",
        {
            "p.append_due = True\n        p.awaiting = False": (
                "p.awaiting = False\n        p.append_due = True"
            )
        },
    ),
}
