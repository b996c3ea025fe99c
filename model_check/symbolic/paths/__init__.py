"""The two kinds of run: a symbolic path, and its replay on plain inputs.

- `path.py` runs on symbolic inputs, and notes each fork. `universals.py` has its facts about all
  indexes, `pairs.py` those about two, and `last_index.py` those that define one.
  `subsequences.py` has those about a filtered list. `solver.py` asks Z3.
- `decisions.py` has the decisions that lead to a path, and `knowledge.py` what the path has learnt.
- `inputs.py` finds plain inputs that take a path, and `replay.py` runs on them.
"""
