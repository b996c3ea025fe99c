"""Another name of `model_check/explore/cache.py`."""

from model_check.explore.cache import read, write

__all__ = ["read", "write"]
