"""The proof that each call of `impl/paxos` is some steps of `spec/paxos.py`, or none.

`proofs/code/README.md` has the argument. A node may have any of the three roles.

- `scope.py`: what the proof covers, assumes and leaves out.
- `fields.py`: which values each field may hold. `invariant.py`: how the fields relate to the spec.
- `world.py`: a state machine and its part of the spec. `pre_state.py` makes any such world.
- `obligations.py`: the calls.
- `monitor.py` evaluates the invariant in the random runs of `ionian refine impl paxos`.
"""
