"""Writes the scopes of the proofs into `docs/explanation/evidence.md`."""

from __future__ import annotations

from pathlib import Path

from ionian.model_check.symbolic.proving.scope import Limit
from ionian.proofs.code.paxos.scope import SCOPE as PAXOS
from ionian.proofs.code.raft.scope import SCOPE as RAFT

PAGE = Path(__file__).parents[2] / "docs" / "explanation" / "evidence.md"


def renewed(page: str) -> str:
    """The page, with the present rows in its two tables."""
    page = _with_table(page, "assumption", RAFT.assumptions, PAXOS.assumptions)
    return _with_table(page, "not covered", RAFT.exclusions, PAXOS.exclusions)


def _with_table(page: str, title: str, raft: tuple[Limit, ...], paxos: tuple[Limit, ...]) -> str:
    groups = {
        "Raft": [limit for limit in raft if limit not in paxos],
        "Paxos": [limit for limit in paxos if limit not in raft],
        "both": [limit for limit in raft if limit in paxos],
    }
    rows = [f"| {who} | {x.words} | {x.note} |\n" for who, group in groups.items() for x in group]
    head = f"| for | {title} | note |\n|---|---|---|\n"
    before, after = page.split(head)
    return "".join([before, head, *rows, "\n", after.partition("\n\n")[2]])


def main() -> None:
    """Write the page."""
    PAGE.write_text(renewed(PAGE.read_text(encoding="utf-8")), encoding="utf-8")
