"""Tests that users can run. A replica needs none of this.

- `ports.py`: free addresses on loopback.
"""
