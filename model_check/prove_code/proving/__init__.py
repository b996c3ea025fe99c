"""Runs a whole proof of `ionian prove impl`, and turns what its paths find into a verdict.

The proof is an induction over the calls that a node gets. `../__init__.py` has an example. The
files here use these terms:

- A *core*, or *the code*, is the package under proof, such as `impl/raft`.
- An *obligation* is one case of the induction, such as `tick` at a leader. It builds an arbitrary
  node (a *pre-state*), assumes the *clauses* of the invariant, makes the call, and *claims* that
  the spec allows the result and that the clauses hold again.
- A *path* is one run of an obligation on variables. A *replay* runs it in plain CPython, on values
  that Z3 has chosen. A *join* combines several paths into one.
- A *doubt* is a reason why an obligation is *open*: neither proved nor refuted.
- A *block* is a branch or some statements of the code. Unless it is excluded, a path must reach it.
- A field's *shape* is the set of values that it may have. The *view* is the untrusted file that
  maps the real fields to those of the clauses. A *variant* is a user's change of the spec.

The files:

- `obligations.py`: the classes and helpers with which a proof is written.
- `scope.py`: what a proof covers, assumes and excludes. `interface.py`: what a caller can use.
- `runner.py`: runs all obligations. `prover.py`: explores all paths of one obligation.
- `retries.py`: tries an open obligation again, without joins and in small clusters.
- `first_doubts.py`: tells the display early that an obligation is open.
- `changing_fields.py`: repeats a proof that has taken a changing field for a constant.
- `changed_constants.py`: notices if samples or imports change what the paths take for constants.
- `edits.py`: what differs from the shipped code, and so deserves a review.
- `selection.py`: the obligations that `--call` names.
- `replays.py`: cross-checks paths against CPython.
- `clause_fields.py`: the fields that a broken clause reads.
- `unreachable.py`: recognizes counterexamples that only show a weak invariant.
- `results.py`: the outcomes. `cache.py`: caches the proved ones.
- `hint_files.py`: the shipped and the cached hints, which only save time.
- `trusted_files.py`: the files on which all outcomes depend.
"""
