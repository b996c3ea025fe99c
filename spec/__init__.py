"""The protocols, each written once, beside its paper.

Read them in this order. Each *refines* the one above it in its line: every step is a step of that
protocol, or a stutter.

- One value: `consensus`, `voting`, `paxos`.
- A log: `consensus_log`, `multi_paxos`.
- Raft: `replicated_log`, `raft`.

Three Rafts form a ladder. Each has all steps of the one above it, and `ionian prove` proves each.

| spec | its question |
|---|---|
| `raft` | What does Figure 2 say? |
| `deployed_raft` | What does `impl/raft` add? `members.py` and `reads.py` are parts of it. |
| `any_raft` | What else may a correct Raft do? |

A network is a set of messages that only grows. Any message may arrive late, several times, in any
order, or never.

`quorums.py` has the quorum systems. Proofs assume only that any two quorums intersect.

Also in this folder:

- `rules/`: each named rule, with its place in the paper and the reason for it.
- `durable_raft.py`: `deployed_raft` with writes in flight, for fixed members; proved.
- `etcd_raft/`: Raft as etcd's library runs it; checked, not proved.
- `pre_vote.py`: the switch of `raft` for PreVote and the entry that opens a term.
- `elections.py`, `proposers.py`: liveness of Raft and of Paxos.
- `candidates.py`: who must stand for election while the members change; checked, not proved.
- `comparison.py`: how replicas compare what their commands did; checked, not proved.
- `former_names.py`: what earlier releases called some lemmas and variables.
- `language/`: the spec language.
"""
