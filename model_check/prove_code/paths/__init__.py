"""Runs a proof obligation: on symbolic inputs with Z3, or on plain inputs to confirm a failure.

An *obligation* is a function that makes arbitrary inputs, calls the code under proof, and *claims*
what must hold afterwards. `../__init__.py` has an example. The files here use these terms:

- A *path* is one run on variables. At a symbolic condition it *forks*: it takes one answer, and a
  later path takes the other. Its *facts* are its assumptions and the answers that it has taken. A
  claim is proved if the facts imply it. A missing fact can only fail a proof; a false one is
  unsound.
- A *replay* runs the same obligation on *plain* (concrete) values that Z3 has chosen. It confirms a
  counterexample, or *cross-checks* a path against CPython. *Wishes* are soft constraints on those
  values.
- A *term* is a wrapped Z3 expression, and its *key* represents it in sets and dicts.
- A list of any length is a function of an index. A *universal* is a fact about all indexes, written
  with the variable INDEX. It is used only at *points*: the indexes that the path reads. A *space*
  names the functions that share their points, such as the fields of one list's items.
- A *merge* turns the branches of an expression without effects into one formula. A *join* does that
  for branches with effects.
- A *block* is a piece of the code without branches. Paths record the blocks that they reach,
  because nothing is proved about code that never runs.

The files:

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
