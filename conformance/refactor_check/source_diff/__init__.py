"""Compares the source of two versions."""
