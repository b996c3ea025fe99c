"""The commands that check a spec in a finite scope."""
