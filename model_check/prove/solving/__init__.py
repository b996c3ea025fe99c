"""Discharges proof obligations with Z3.

With all lemmas at once, Z3 often does not finish. So small models choose the lemmas of a hard
query. Z3 must still prove the query from them, so a wrong choice costs only time.

- `prover.py`: chooses the lemmas for each query.
- `solver_calls.py`: asks Z3 one query with given lemmas, within the limits.
- `in_parts.py`: proves an invariant from one cut of a step to the next.
- `support_search.py`: suggests lemmas for a hard query.
- `small_models.py`: finds the lemmas that exclude all its small counterexamples.
- `grounding.py`: expands its formulas over a few elements.
- `cache.py`: remembers discharged obligations by their formulas.
- `processes.py`: runs provers in several processes.
"""
