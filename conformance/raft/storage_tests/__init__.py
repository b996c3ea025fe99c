"""The parts of `StorageContract`: `random_writes.py`, `write_sequences.py` and `faults.py`."""
