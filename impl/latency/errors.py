"""The errors of latency measurements."""


class LatencyError(ValueError):
    """Invalid input, or a measurement that is not possible.

    The message names the place (a file and its key, or an option) and what to write instead.
    """
