"""Why Raft makes progress, for clusters of any size.

`proofs/README.md` tells the argument, and `model_check/prove_liveness` has the rule.

- `lemmas.py`: which messages are in flight, and the lemmas beyond those of safety.
- `figure_2.py`: two theorems about elections that need no PreVote.
- `commit.py`: a leader that stays commits its log.
- `assumptions.py`, `proof.py`: once faults end, a live majority commits every command.
"""
