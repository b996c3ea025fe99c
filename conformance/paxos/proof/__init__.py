"""The proof that each call of `impl/paxos` is some steps of `spec/paxos.py`, or none.

`proofs/code.md` has the argument. Every node is acceptor, proposer and learner.

- `fields.py`: which values each field may hold. `invariant.py`: how the fields relate to the spec.
- `world.py`: a state machine and its part of the spec. `obligations.py`: the calls.
- `monitor.py` evaluates the invariant in the random runs of `ionian refine impl paxos`.
"""
