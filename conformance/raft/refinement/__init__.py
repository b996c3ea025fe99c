"""The refinement mapping, and the checker that applies it after each event."""
