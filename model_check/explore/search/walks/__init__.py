"""Random walks in compiled code."""
