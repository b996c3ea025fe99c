"""The safety and liveness proofs of Raft. `../chapters/` explains the safety proof.

- `history.py`: all votes, the log of each term's leader, acknowledgements and commitments. No guard
  may read them, and the parser checks this. So the protocol is still that of `spec/raft.py`.
- `election_safety.py`, `log_matching.py`, `leader_completeness.py`: each has a theorem, a sketch of
  its proof, and its lemmas. The last also has those of state machine safety.
- `proof.py`: the whole proof, `RaftProof`, with the list of claims that need no induction.
- `weaker.py`: weaker forms of some lemmas, for edits of the spec.
- `pre_vote.py`: the same proof for Raft with PreVote.
- `properties/`: the argument for each property, and runs that break it.
- `one_page/`: the proof of Raft without messages, which shows the idea of the whole proof.
- `deployed/`, `any_raft/`: the proofs of the specs that code and traces are compared with.
- `durable/`: the proof of Raft with disks, on which the proof of the code rests.
- `liveness/`: once faults end, a live majority commits every command.
"""
