"""The reports of `ionian why`."""
