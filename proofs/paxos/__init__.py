"""The safety and liveness proofs of Paxos. `../chapters/5-paxos.md` explains the safety proof.

- `proof.py`: the lemmas of agreement and validity, in the class `PaxosProof`.
- `weaker.py`: weaker forms of some of them, for edits of the spec.
- `liveness.py`: the highest ballot chooses a value.
- `properties/`: the argument for each property, and runs that break it.
- `voting/`, `flexible/`, `multi_paxos/`: the proofs of these three specs.
"""
