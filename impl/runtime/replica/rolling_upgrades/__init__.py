"""Lets members run different versions of the user's code."""
