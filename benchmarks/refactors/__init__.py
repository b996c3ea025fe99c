"""Times the check of a refactor. `edits.py` has the workload, and `__main__.py` measures it."""
