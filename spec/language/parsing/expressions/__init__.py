"""Parses expressions, with one module for each kind."""
