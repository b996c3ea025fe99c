"""Runs a Raft that is written for asyncio, one event at a time.

`node.py` is the class that an adapter extends, and `skeleton.py` writes such an adapter. Each node
has its own event loop (`loop.py`) and its own time (`clock.py`). `fields.py` finds the fields of
Figure 2 in the user's messages, and `replies.py` helps where these fit two kinds.
"""
