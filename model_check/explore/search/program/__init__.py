"""The compiled program of a search."""
