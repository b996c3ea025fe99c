"""Membership changes and leadership transfers."""
