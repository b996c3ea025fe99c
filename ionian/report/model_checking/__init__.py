"""The reports of searches in a finite scope."""
