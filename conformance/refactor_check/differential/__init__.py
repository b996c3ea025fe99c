"""Differential testing: gives each event to the old and the new code."""
