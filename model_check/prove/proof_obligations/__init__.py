"""Lists what must be proved. Start at `obligations.py`."""
