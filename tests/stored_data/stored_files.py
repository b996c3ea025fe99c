"""The files that earlier releases have written. Never write one again with a later version."""

from pathlib import Path

STORED = Path(__file__).parents[1] / "data" / "stored"
"""It has one folder for each commit."""
