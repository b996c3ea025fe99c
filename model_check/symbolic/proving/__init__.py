"""Proves obligations about a Python package.

- `obligations.py`: the classes and helpers with which a proof is written.
- `scope.py`: what a proof covers, assumes and excludes. `interface.py`: what a caller can use.
- `runner.py`: runs all obligations. `prover.py`: explores all paths of one obligation.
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
