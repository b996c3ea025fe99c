"""Scripted runs for guarantees beyond safety (`contract.py`) and timing (`first_attempt.py`)."""
