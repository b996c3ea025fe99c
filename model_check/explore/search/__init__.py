"""The third stage: the searches."""
