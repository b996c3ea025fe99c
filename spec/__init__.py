"""The protocols, each written once, beside its paper.

Read them in this order. Each *refines* the one above it in its line: every step is a step of that protocol, or a stutter.

- One value: `consensus`, `voting`, `paxos`.
- A log: `consensus_log`, `multi_paxos`.
- Raft: `replicated_log`, `raft`. `deployed_raft` adds what implementations do beyond Figure 2, and `etcd_raft` is Raft as
  etcd's library runs it.

A network is a set of messages that only grows. Any message may arrive late, several times, in any order, or never.

`quorums.py` has the quorum systems. Proofs assume only that any two quorums intersect.

Also in this folder:

- `any_raft.py`: what correct Rafts may do beyond Figure 2.
- `elections.py`, `proposers.py`: liveness of Raft and of Paxos.
- `language/`: the spec language.
"""
