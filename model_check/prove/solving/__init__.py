"""Discharges proof obligations with Z3."""
