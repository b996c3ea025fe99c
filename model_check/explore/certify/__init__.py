"""The fourth stage: checks the closed set that a search has returned."""
