"""Runs one node: its start, its events and its messages."""
