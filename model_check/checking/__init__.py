"""`check` and `refine`."""
