"""The methods of searching. `../choose/methods.py` has the table of what each one does."""

from enum import IntEnum

_FLAGS = ("diagrams", "eager", "cover", "boxes", "rounds")


class Method(IntEnum):
    """How a search keeps its states. From EAGER on, each method includes the one before."""

    STATES = 0
    DIAGRAMS = 1
    EAGER = 2
    COVERING = 3
    BOXES = 4
    ROUNDS = 5

    @classmethod
    def of(cls, flagged: object) -> Method:
        """The method that the flags of some options, of a result or of a progress report mean."""
        used = (number for number, flag in enumerate(_FLAGS, 1) if getattr(flagged, flag, False))
        return cls(max(used, default=0))
