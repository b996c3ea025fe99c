"""The proof that each call of `impl/paxos` refines zero or more steps of `flexible-paxos`.

`proofs/code` has the argument. A node may have any of the three roles.

- `scope.py`: what the proof covers, assumes and leaves out.
- `abstract.py`: the fields that the proof knows. `view.py` relates them to the real ones.
- `fields.py`: which values each field may hold. `invariant.py`: how the fields relate to the spec.
- `world.py`: a state machine and its part of the spec's state.
- `pre_state.py`: the symbolic pre-state of a call. `templates.py`: its ids, options and constants.
- `obligations.py`: the calls. `steps.py`: their steps in the spec.
- `basis.py`: that spec, or a user's variant.
- `monitor.py` evaluates the invariant in the random runs of `ionian refine impl paxos`.
"""
