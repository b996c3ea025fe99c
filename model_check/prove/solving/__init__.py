"""Discharges proof obligations with Z3.

- `prover.py`: chooses the lemmas for each query, and calls the solver.
- `support_search.py`: suggests lemmas for a hard query.
- `small_models.py`: finds the lemmas that exclude all its small counterexamples.
- `grounding.py`: expands its formulas over a few elements.
- `cache.py`: remembers discharged obligations by their formulas.
- `processes.py`: runs provers in several processes.
"""
