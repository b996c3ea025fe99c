"""The parts of the proof of `deployed_raft.py`, in the order in which to read them.

`README.md` explains the argument, and `proof.py` puts the parts together.

- `history.py`: history variables, and the definitions that the lemmas use.
- `logs.py`: logs with snapshots and lost writes; acknowledged entries survive.
- `configurations.py`: which quorums intersect; configurations stay near the committed log.
- `commits.py`: a new leader has all committed entries, and commits only what later leaders have.
- `reads.py`: no read is stale.
- `drift.py`: how long a new leader must wait for old leases.

After a change, run `python -m ionian.generate`.
Keep the old hints: without them, the solver does not find the right lemmas for every obligation.
"""
