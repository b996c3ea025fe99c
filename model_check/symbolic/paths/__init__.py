"""The two kinds of run: a symbolic path, and its replay on plain inputs.

- `search.py` yields the paths of an obligation. `path.py` is one of them, and consists of
  `state.py` (inputs), `facts.py`, `claims.py`, `forks.py` and `open_lists.py`.
- `context.py` has what other modules keep on a path, and `notes.py` what replays and reports read.
- `universals.py` has a path's facts about all indexes, `pairs.py` those about two, and
  `last_index.py` those that define one. `subsequences.py` has those about a filtered list.
  `solver.py` asks Z3.
- `hints.py` has what earlier proofs suggest. It knows formulas by `fingerprints.py`.
- `decisions.py` has the decisions that lead to a path, and `knowledge.py` what the path has learnt.
- `inputs.py` finds plain inputs that take a path, and `replay.py` runs on them.
"""
