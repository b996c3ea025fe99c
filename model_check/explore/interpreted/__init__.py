"""Runs a spec under CPython. This defines what the spec means."""
