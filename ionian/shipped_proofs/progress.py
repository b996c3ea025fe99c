"""Why Paxos, Multi-Paxos and Raft make progress, for clusters of any size.

Each class extends the spec that `ionian check` explores, by theorems, their stages, and lemmas.
`proofs/README.md` tells the argument, and `model_check/progress` has the rule.

Also in this folder:

- `paxos.py`, `multi_paxos.py`: the highest ballot chooses a value.
- `raft_lemmas.py`: which messages are in flight, and the lemmas beyond those of safety.
- `raft_figure_2.py`: two theorems about elections that need no PreVote.
- `raft_commit.py`: a leader that stays commits its log.
- `raft_assumptions.py`, `raft.py`: once faults end, a live majority commits every command.
- `record.py`: writes the ledgers, and the table of cvc5's answers.
"""

from __future__ import annotations

import importlib

from ionian.model_check.shared.loading.specs import SHIPPED as SPECS
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Protocol, SpecError

SHIPPED = {"paxos": "PaxosProgress", "multi-paxos": "MultiPaxosProgress", "raft": "RaftProgress"}
"""The spec's name, and the class in the module of that name."""


def find_progress(reference: str) -> type[Protocol]:
    """The protocol with its theorems of progress that SPEC names."""
    name = reference.replace("_", "-")
    if name in SHIPPED:
        module = importlib.import_module(f"ionian.shipped_proofs.progress.{name.replace('-', '_')}")
        found: type[Protocol] = getattr(module, SHIPPED[name])
        return found
    if name in SPECS:
        instead = f"write {', '.join(SHIPPED)}, or path/to/file.py:ClassName"
        raise SpecError(f"`{reference}` comes with no proof of progress; {instead}")
    return find_protocol(reference)
