"""Why a solver or a search has given up. Results hold this as a string, whose class is its kind."""


class LackOfMemory(str):
    """A reason that more memory may remove."""


class MemoryLimit(LackOfMemory):
    """The search has reached the limit that `--max-memory` sets."""


def reason_of_z3(text: str) -> str:
    """Z3 has no codes for its reasons, so this is the one place that looks for memory in them."""
    return LackOfMemory(text) if "memory" in text or "memout" in text else text
