"""Ionian's version. The metadata of an editable install would not follow a `git pull`."""

__version__ = "0.14.0"
