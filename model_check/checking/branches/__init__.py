"""Finds the branches and guards of a user's own code that a passing check has never run.

- `conditions.py`: lists them.
- `settings.py`: tells which of them the switches and the removed rules leave open.
- `probes.py`: a copy of the spec that notes when one runs, or that fails there.
- `search.py`: cheap runs first, and then the model checker for the rest.
"""
