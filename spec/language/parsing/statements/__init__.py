"""Parses the bodies of methods. Start at `bodies.py`."""
