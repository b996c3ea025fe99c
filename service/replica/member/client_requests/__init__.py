"""Tracks pending commands and reads, from the call to the result.

- `commands.py`: batches and proposes commands, and delivers their results.
- `lost_proposals.py`: finds the batches that must be proposed again.
- `reads.py`: linearizable reads, stale reads and `wait_for`.
"""
