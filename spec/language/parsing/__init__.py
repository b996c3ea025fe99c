"""Parses the source of a spec into the IR. Start at `parser.py`."""
