"""The commands that check a spec in a finite scope.

- `check.py`, `thorough.py`, `check_liveness.py`: `check`, `--thorough` and `--liveness`.
- `check_progress.py`: shows how far `check` is.
- `ask.py`: `check --witness` and `check --invariant`.
- `long_check.py`, `next_steps.py`: the commands that `check` suggests while it runs, and after it.
- `simulate.py`, `refine.py`, `break_rules.py`, `replay.py`: the other explicit-state commands.
- `bmc.py`, `induct.py`: bounded model checking and induction, with Z3.
- `explore.py`: `explore` and `play`, which start the explorer.
- `list_specs.py`, `export.py`: `list` and `export tla`.
- `exported_files.py`: writes an export, and keeps the user's edits of an earlier one.
"""
