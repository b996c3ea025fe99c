"""Symbolic values, which replace Python's own while `ionian prove impl` runs a node's code.

The proof runs that code on variables, so that one run covers many inputs. `index + 1` then gives a
Z3 expression, and `if index > 3` asks Z3 which branches are possible. `../__init__.py` has a whole
example. The files here use these terms:

- *The code* is the program under proof. An *obligation* is the function of the proof that builds
  arbitrary inputs, calls the code, and *claims* what must hold afterwards.
- A *plain* value is an ordinary Python value. A *model* is a symbolic stand-in for one. A *term* is
  a model that is a single Z3 expression; the word does not mean Raft's term here.
- A *path* is one symbolic run. It *forks* where Python needs a plain bool: it takes one answer, and
  a later path takes the other. A *replay* is a run on plain inputs that Z3 has chosen.
- A *merge* turns the branches of an expression without effects into one formula. A *join* does that
  for branches with effects. Both save paths.
- A list or a dict is *open* if its size has no bound.
- In a cluster of any size, a path has the values of a few *watched* nodes, and only counts the
  *unseen* others.
- To *refuse* is to raise `Undecided`, which leaves the obligation unproved. That is always safe.

PROVED trusts each model to follow one rule: allow every result that Python can give, or refuse. A
model may allow more. That can fail a proof of correct code, but cannot pass wrong code.

The files:

- `terms.py`: numbers, truth values and byte strings. `choices.py`: one of several objects.
  `z3_c_api.py` builds their terms. `ratios.py`: floats from 0 to below 1. `reals.py`: times.
- `records.py`: named tuples and dataclasses as values.
- `lists.py`, `tables.py`, `dicts.py`, `streams.py`: lists of any length, sets, dicts, iterators.
  `tuples.py`: tuples of any length. `containers.py` has what they share. `counts.py`: dicts for
  monitoring. `outboxes.py`: lists of a core's output.
- `iterables.py`: arguments that may be any kind of collection.
- `clusters.py`: any number of nodes. `rows.py`, `per_node_containers.py`, `per_node_dicts.py`:
  containers with an item for each.
- `summaries.py`: formulas in place of code.
- `run.py`: the current path or replay, `now`. `signals.py`: how a run ends early. `writes.py`:
  which objects the code may change.

All helpers also take plain values. So the same code states a claim for the proof and for its
replay. In annotations, a symbolic value has the type that it represents.
"""
