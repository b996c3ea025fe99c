"""The simpler specs that Raft and Paxos refine. They say what the protocols are for.

- `replicated_log.py`: a log that only grows, for Raft.
- `consensus.py`, `voting.py`: one value is chosen, for Paxos.
- `consensus_log.py`: one value for each slot, for Multi-Paxos.

`one_page_raft.py` is Raft without messages. It is a separate model, which nothing refines.
"""
