"""The tests of a user's storage.

`random_writes.py`, `write_sequences.py` and `faults.py` are the parts of `StorageContract`.
`compared_disk.py` checks a storage within a run of `cluster_runs`.
"""
