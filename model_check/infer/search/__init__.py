"""The search for clauses that make a spec's properties inductive.

- `strengthening.py`: answers each counterexample to induction.
- `argument.py`: which goal needs which clauses.
- `simplifying.py`: removes lemmas, and keeps the inductive part of a failed search.
- `shapes.py`: the levels, and the order in which clauses are tried.
- `plain.py`, `witnessed.py`: find a clause that excludes a state.
- `generalizing.py`: gives such a clause more variables.
- `vocabulary.py`: numbered literals.
"""
