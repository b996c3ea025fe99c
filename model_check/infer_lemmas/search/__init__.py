"""The search for clauses that make a spec's properties inductive.

- `strengthening.py`: excludes each counterexample to induction.
- `partial_proof.py`: which goal needs which clauses.
- `simplifying.py`: removes lemmas, and keeps the inductive part of a failed search.
- `shapes.py`: the levels, and the order in which clauses are tried.
- `universal_clauses.py`, `existential_clauses.py`: find a clause that excludes a state.
- `generalizing.py`: gives such a clause more variables.
- `vocabulary.py`: numbered literals.
"""
