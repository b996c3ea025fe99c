"""Shows a run of a spec, in the terminal and as a page."""
