"""Finds a shipped spec or proof that has moved since a stored run named it by its path."""

from pathlib import Path

from ionian.folders import PACKAGE, source_of

_MODULES = {
    "proofs/any_raft.py": "proofs.raft.any_raft.proof",
    "proofs/deployed/commits.py": "proofs.raft.deployed.commits",
    "proofs/deployed/configurations.py": "proofs.raft.deployed.configurations",
    "proofs/deployed/history.py": "proofs.raft.deployed.history",
    "proofs/deployed/logs.py": "proofs.raft.deployed.logs",
    "proofs/deployed/reads.py": "proofs.raft.deployed.reads",
    "proofs/deployed_raft.py": "proofs.raft.deployed.proof",
    "proofs/durable/for_the_code.py": "proofs.raft.durable.code_lemmas",
    "proofs/durable/history.py": "proofs.raft.durable.history",
    "proofs/durable/logs.py": "proofs.raft.durable.logs",
    "proofs/durable/reads.py": "proofs.raft.durable.reads",
    "proofs/durable/votes.py": "proofs.raft.durable.votes",
    "proofs/durable_raft.py": "proofs.raft.durable.proof",
    "proofs/multi_paxos.py": "proofs.paxos.multi_paxos.proof",
    "proofs/paxos.py": "proofs.paxos.proof",
    "proofs/paxos/multi_paxos/progress.py": "proofs.paxos.multi_paxos.liveness",
    "proofs/paxos/progress.py": "proofs.paxos.liveness",
    "proofs/paxos/properties/mistake.py": "proofs.paxos.properties.mutant",
    "proofs/progress/multi_paxos.py": "proofs.paxos.multi_paxos.liveness",
    "proofs/progress/paxos.py": "proofs.paxos.liveness",
    "proofs/progress/raft.py": "proofs.raft.liveness.proof",
    "proofs/progress/raft_assumptions.py": "proofs.raft.liveness.assumptions",
    "proofs/progress/raft_commit.py": "proofs.raft.liveness.commit",
    "proofs/progress/raft_figure_2.py": "proofs.raft.liveness.figure_2",
    "proofs/progress/raft_lemmas.py": "proofs.raft.liveness.lemmas",
    "proofs/raft.py": "proofs.raft.proof",
    "proofs/raft/durable/for_the_code.py": "proofs.raft.durable.code_lemmas",
    "proofs/raft/progress/assumptions.py": "proofs.raft.liveness.assumptions",
    "proofs/raft/progress/commit.py": "proofs.raft.liveness.commit",
    "proofs/raft/progress/figure_2.py": "proofs.raft.liveness.figure_2",
    "proofs/raft/progress/lemmas.py": "proofs.raft.liveness.lemmas",
    "proofs/raft/progress/proof.py": "proofs.raft.liveness.proof",
    "proofs/raft/properties/mistake.py": "proofs.raft.properties.mutant",
    "proofs/raft_history.py": "proofs.raft.history",
    "proofs/raft_logs.py": "proofs.raft.log_matching",
    "proofs/voting.py": "proofs.paxos.voting.proof",
    "spec/any_raft.py": "spec.raft_family.any_raft",
    "spec/comparison.py": "spec.raft_family.comparison",
    "spec/consensus.py": "spec.abstract.consensus",
    "spec/consensus_log.py": "spec.abstract.consensus_log",
    "spec/deployed_raft.py": "spec.raft_family.deployed_raft",
    "spec/durable_raft.py": "spec.raft_family.durable_raft",
    "spec/elections.py": "spec.raft_family.elections",
    "spec/etcd_raft/nodes.py": "spec.raft_family.etcd_raft.nodes",
    "spec/etcd_raft/protocol.py": "spec.raft_family.etcd_raft.protocol",
    "spec/etcd_raft/replication.py": "spec.raft_family.etcd_raft.replication",
    "spec/etcd_replication.py": "spec.raft_family.etcd_raft.replication",
    "spec/members.py": "spec.raft_family.members",
    "spec/multi_paxos.py": "spec.paxos_family.multi_paxos",
    "spec/pre_vote.py": "spec.raft_family.pre_vote",
    "spec/proposers.py": "spec.paxos_family.proposers",
    "spec/reads.py": "spec.raft_family.reads",
    "spec/replicated_log.py": "spec.abstract.replicated_log",
    "spec/voting.py": "spec.abstract.voting",
}
_CLASSES = {
    "PaxosProgress": "PaxosLiveness",
    "MultiPaxosProgress": "MultiPaxosLiveness",
    "RaftProgress": "RaftLiveness",
}


def moved_class(path: Path, name: str) -> tuple[Path, str] | None:
    """The present file and name of a class. None if Ionian never had such a file."""
    root = PACKAGE.parent.resolve()
    if not path.resolve().is_relative_to(root):
        return None
    # In a wheel, the folders are inside the package.
    stored = path.resolve().relative_to(root).as_posix().removeprefix("ionian/")
    file = source_of(f"ionian.{_MODULES[stored]}") if stored in _MODULES else None
    return (file, _CLASSES.get(name, name)) if file else None
