"""The two kinds of run.

- `path.py` runs on symbolic inputs, and notes each fork. `universals.py` has its facts about all
  indexes, and `solver.py` asks Z3.
- `inputs.py` finds plain inputs that take a path, and `replay.py` runs on them.
"""
