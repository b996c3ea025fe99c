"""The proof of `spec/abstract/one_page_raft.py`, Raft without messages.

- `proof.py`: its twelve lemmas.
- `runs.py`: the two endings of Figure 8.
"""
