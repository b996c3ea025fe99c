"""The reports of searches in a finite scope.

- `check.py`, `thorough.py`: `check`, `refine` and `simulate`, and `check --thorough`.
- `reservations.py`: the first line of a verdict that has missed witnesses or has a warning.
- `default_check.py`: one verdict for the default scope and the further ones.
- `answer.py`: `check --witness` and `check --invariant`.
- `search_progress.py`: the status line of a running search, and its estimate.
- `bounded.py`: `bmc` and `induct`.
- `cross_check.py`: CPython's cross-check of a solver's result.
"""
