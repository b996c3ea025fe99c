"""The generator of random runs, and its table of actions."""
