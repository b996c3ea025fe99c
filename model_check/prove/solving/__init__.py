"""Discharges proof obligations with Z3.

- `prover.py`: chooses the lemmas for each query, and calls the solver.
- `processes.py`: runs provers in several processes.
"""
