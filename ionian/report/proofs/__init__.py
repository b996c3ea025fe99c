"""The reports of `ionian prove`."""
