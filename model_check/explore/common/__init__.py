"""What all stages share: the options and outcomes of a search, and its limits."""
