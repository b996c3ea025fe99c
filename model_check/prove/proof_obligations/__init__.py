"""Lists what must be proved.

- `obligations.py`: initiation, consecution and theorems, with their queries. Start here.
- `cuts.py`: the parts of an action that calls several inherited ones.
- `definedness.py`: every evaluated expression has a value.
- `refinement.py`: every step refines the abstract protocol.
- `arithmetic.py`, `counting.py`: side conditions, and facts about configurations.
- `selection.py`: selects obligations by lemma and by action.
"""
