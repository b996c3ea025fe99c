"""The reports of searches in a finite scope.

- `check.py`, `thorough.py`: `check`, `refine` and `simulate`, and `check --thorough`.
- `reservations.py`: the first line of a verdict that has missed witnesses or is not proved.
- `several_scopes.py`: one verdict for the scopes, the proof and the walks of a check without sizes.
- `scope_rows.py`: a line for each of these scopes.
- `recovery.py`: whether the cluster can always recover.
- `any_check.py`: chooses among these reports.
- `last_screen.py`, `own_code.py`: how the report of a failure ends, and the user's lines in it.
- `answer.py`: `check --witness` and `check --invariant`.
- `search_progress.py`: the status line of a running search, and its estimate.
- `bounded.py`: `bmc` and `induct`.
- `cross_check.py`: CPython's cross-check of a solver's result.
"""
