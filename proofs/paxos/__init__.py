"""The safety and liveness proofs of Paxos. `README.md` has the argument.

- `proof.py`: the lemmas of agreement and validity, in the class `PaxosProof`.
- `liveness.py`: the highest ballot chooses a value.
- `properties/`: the argument for each property, and runs that break it.
- `voting/`, `multi_paxos/`: the proofs of these two specs.
"""
