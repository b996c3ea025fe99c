"""Writes the assumptions and the exclusions of the proofs of the code into their pages."""

from pathlib import Path

from ionian.model_check.prove_code.proving.scope import Limit
from ionian.proofs.code.paxos.scope import SCOPE as PAXOS
from ionian.proofs.code.raft.scope import SCOPE as RAFT

PAGE = Path(__file__).parents[2] / "docs" / "explanation" / "evidence.md"
TRUSTED_BASE = Path(__file__).parents[2] / "proofs" / "trusted-base.md"


def renewed(page: str) -> str:
    """The page, with the present rows in each of the two tables that it has."""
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
    if head not in page:
        return page
    before, after = page.split(head)
    return "".join([before, head, *rows, "\n", after.partition("\n\n")[2]])


def main() -> None:
    """Write both pages."""
    for page in (PAGE, TRUSTED_BASE):
        page.write_text(renewed(page.read_text(encoding="utf-8")), encoding="utf-8")
