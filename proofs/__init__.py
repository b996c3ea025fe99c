"""Why Voting, Paxos, Multi-Paxos and Raft are safe for clusters of any size.

Each lemma gives its reason in words, and Z3 checks it.

A proof extends a spec with lemmas. The initial states satisfy every lemma, and every step preserves
them. The safety properties follow. `README.md` explains the lemmas of Raft; `trusted-base.md` says
what one has to believe. `code.md` says how the code is proved. How the solver is used stands in
`model_check/prove`.

Raft's proof adds history variables (`raft_history.py`): all votes, the log of each term's leader,
acknowledgements, commitments. No guard and no other variable may read them, and the parser checks
this. So the protocol is still that of `spec/raft.py`.

Beside each proof lies its ledger, `raft.ledger.json` for `raft.py`. It records which lemmas each
obligation uses. `ionian prove` uses it only to decide what to try first: every obligation is
discharged again in every run. `python -m ionian.generate.ledger raft` writes it anew, with as few lemmas as
possible. It also writes `raft.steps.json`: for each lemma that is needed, a step that goes wrong
without it.

Also in this folder:

- `voting.py`, `paxos.py`, `multi_paxos.py`: the lemmas of Voting, Paxos and Multi-Paxos.
- `raft_logs.py`: Raft's lemmas about votes and logs.
- `deployed_raft.py`, `any_raft.py`: the proofs of the specs that code and traces are compared with.
  Their lemmas stand in `deployed/`.
- `durable_raft.py`: the proof of Raft with disks, on which the proof of the code rests. Its lemmas
  stand in `durable/`.
- `inherited.py`: gives these lemmas to a subclass of a shipped spec.
- `ledger.py`, `study.py`, `second_solver.py`: write the ledgers and the pages of this folder.
- `catalogue.py`: what a page of lemmas says, here and in the browser.
- `progress/`: why Paxos, Multi-Paxos and Raft make progress.
- `properties/`: the argument for each property, and runs that break it.
- `named.py`: takes the names of `--lemma` and `--without` in any spelling.
- `rules/`: each rule in the paper, the spec, the code and the proof.
- `examples.py`: shows that the lemmas exclude no action.
"""

from __future__ import annotations

import importlib

from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Protocol, SpecError

OF_THE_PAPERS = {"paxos": "PaxosProof", "raft": "RaftProof", "voting": "VotingProof"}
"""The proofs of the protocols as their papers give them."""

SHIPPED = OF_THE_PAPERS | {
    "deployed-raft": "DeployedRaftProof",
    "any-raft": "AnyRaftProof",
    "durable-raft": "DurableRaftProof",
    "multi-paxos": "MultiPaxosProof",
}
"""The shipped proofs: the spec's name, and the class in the module of that name."""


def shipped_proof(name: str) -> type[Protocol]:
    """The protocol, with its lemmas, of a shipped proof; KeyError for another name."""
    found: type[Protocol] = getattr(
        importlib.import_module(f"proofs.{name.replace('-', '_')}"), SHIPPED[name]
    )
    return found


def find_proof(reference: str) -> type[Protocol]:
    """The protocol with its lemmas that SPEC names."""
    if (name := reference.replace("_", "-")) in SHIPPED:
        return shipped_proof(name)
    if reference.rpartition(":")[0].endswith(".py") or reference.endswith(".py"):
        return find_protocol(reference)
    raise SpecError(
        f"unknown proof `{reference}`: write {', '.join(SHIPPED)}, or path/to/file.py:ClassName"
    )
