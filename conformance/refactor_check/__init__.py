"""Compares the working tree with a git revision, for `ionian/checks/refactors/`.

- `versions.py` loads the old and the new code.
- `differential/` gives each event to both versions.
- `source_diff/` finds the changed statements and branches.
- `coverage/` lists those that neither a run nor the proof has reached.
- `recovery/` compares how fast both versions recover under load.
"""
