"""Proof hints: the lemmas that each obligation needed in an earlier proof (`proof_hints.py`)."""
