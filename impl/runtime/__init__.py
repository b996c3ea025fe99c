"""Raft's wire format. The replicas that use it are in `service/replica/`.

- `wire.py`: messages as bytes, for a program with a transport of its own.
- `message_frames.py`: the frame of each message.
"""
