"""Scripted runs for what a node guarantees beyond safety."""
