"""The reports of `ionian prove`.

- `proof.py`: a safety proof.
- `liveness_proof.py`, `theorems.py`: a liveness proof, its theorems, and `check --liveness`.
- `inference.py`: `prove --suggest`.
"""
