"""Assertions for users' tests. They fail with the report of the command."""
