"""Translates a spec into first-order formulas over unbounded sorts."""
