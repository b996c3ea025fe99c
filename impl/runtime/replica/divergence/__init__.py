"""Detects nodes whose state differs from the majority's."""
