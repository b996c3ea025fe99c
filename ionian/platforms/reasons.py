"""Why a solver or a search has given up. Results hold this as a string, whose class is its kind."""


class LackOfMemory(str):
    """A reason that more memory may remove."""


class MemoryLimit(LackOfMemory):
    """The search has reached the limit that `--max-memory` sets."""


class ClockLimit(str):
    """The clock has ended a query before its steps ran out. An idle machine may get further."""


BY_THE_CLOCK = ClockLimit("Z3's limit by the clock")


def reason_of_z3(text: str) -> str:
    """Z3 has no codes for its reasons, so this is the one place that looks for memory in them."""
    return LackOfMemory(text) if "memory" in text or "memout" in text else text
