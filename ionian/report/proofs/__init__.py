"""The reports of `ionian prove`.

- `proof.py`: a safety proof.
- `counterexample_sizes.py`: the sizes of the `check` that an open proof suggests.
- `liveness_proof.py`, `theorems.py`: a liveness proof, its theorems, and `check --liveness`.
- `inference.py`, `repair.py`: `prove --suggest`, for a new proof and for an inherited one.
"""
