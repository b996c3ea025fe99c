"""Which changed lines and branches the runs and the proof reach."""
