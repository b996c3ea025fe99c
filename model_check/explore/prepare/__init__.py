"""The first stage: rewrites the spec, and decides which reductions apply."""
