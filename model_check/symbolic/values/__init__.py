"""Symbolic values, which replace Python's own during a proof.

- `terms.py`: numbers, truth values and byte strings. `choices.py`: one of several objects.
  `z3_c_api.py` builds their terms. `ratios.py`: floats from 0 to below 1. `reals.py`: times.
- `records.py`: named tuples and dataclasses as values.
- `lists.py`, `tables.py`, `dicts.py`, `streams.py`: lists of any length, sets, dicts, iterators.
  `tuples.py`: tuples of any length. `containers.py` has what they share.
  `counts.py`: dicts for monitoring. `outboxes.py`: lists of a core's output.
- `iterables.py`: arguments that may be any kind of collection.
- `clusters.py`: any number of nodes. `rows.py`, `per_node_containers.py`, `per_node_dicts.py`:
  containers with an item for each.
- `summaries.py`: formulas in place of code.
- `run.py`: the run that makes values, and that they fork. `signals.py`: how a run ends early.
  `writes.py`: which objects the code may change.

All helpers also take plain values. So the same code states a claim for the proof and for its
replay. In annotations, a symbolic value has the type that it represents.
"""
