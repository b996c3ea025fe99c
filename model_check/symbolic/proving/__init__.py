"""Proves obligations about a package of Python.

- `obligations.py`: what a proof consists of, and the words in which to write one.
- `scope.py`: what it covers. `unreachable.py`: counterexamples that only show a weak invariant.
- `prover.py` follows all paths of one obligation. `replays.py` holds paths against CPython.
- `results.py`: the outcomes. `cache.py` keeps them. `runner.py` goes through a whole proof.
"""
