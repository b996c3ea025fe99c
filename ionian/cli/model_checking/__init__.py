"""The commands that check a spec in a finite scope.

- `check.py`, `thorough.py`, `check_liveness.py`: `check`, its choice of scopes, and `--liveness`.
- `searches.py`: the work of `check`, with its progress.
- `ask.py`: `check --witness` and `check --invariant`.
- `long_check.py`, `next_steps.py`: the commands that `check` suggests while it runs, and after it.
- `simulate.py`, `refine.py`, `break_rules.py`, `replay.py`: the other explicit-state commands.
- `bmc.py`, `induct.py`: bounded model checking and induction, with Z3.
- `explore.py`: `explore` and `play`, which start the explorer.
- `list_specs.py`, `export.py`: `list` and `export tla`.
"""
