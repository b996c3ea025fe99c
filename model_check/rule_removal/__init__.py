"""`break`: removes one safety rule at a time."""
