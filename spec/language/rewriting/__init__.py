"""Rewrites the syntax trees of a spec's functions. Nothing here needs their types."""
