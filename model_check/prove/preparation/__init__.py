"""Rewrites a spec for the prover, and rejects what has no unbounded form."""
