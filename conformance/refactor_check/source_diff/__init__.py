"""Compares the source of two versions. `revision.py` reads the old one from git.

- `digests.py`: the functions that can behave differently. `defaults.py`: changes in `Config`.
- `changes.py`: the changed statements (`statements.py`) and conditions (`conditions.py`). Comments,
  layout, moved functions and new names (`renames.py`) do not count.
- `implicit_branches.py`: clamps and slices, which count if they use a number (`thresholds.py`).
- `exemptions.py`: the code that no run has to reach.
- `line_changes.py`: the changed lines, as a report shows them. `uncommitted.py`: those since HEAD.

The reports of other checks use this folder too, so its layer is below `counterexamples/`.
"""
