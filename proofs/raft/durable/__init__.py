"""The parts of the proof of `spec/raft_family/durable_raft.py`, in the order in which to read them.

`proof.py` explains the argument, and puts the parts together.

- `history.py`: history variables, and the definitions that the lemmas use.
- `votes.py`: only written votes elect a leader.
- `logs.py`: only written entries are counted, and a torn write leaves them intact.
- `reads.py`: no read is stale.
- `code_lemmas.py`: the facts that the proof of `impl/raft` imports.
- `own_copies.py`: a further lemma, which only variants need.
"""
