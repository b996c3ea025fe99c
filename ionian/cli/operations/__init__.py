"""The commands that run and inspect a real cluster."""
