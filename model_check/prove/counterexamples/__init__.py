"""Counterexamples to induction (CTIs), in small clusters."""
