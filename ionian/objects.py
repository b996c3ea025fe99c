"""The built-in objects `Dict`, `Queue` and `Lock`, which share one `Replica(Objects())`."""

from ionian.impl.runtime.errors import ClaimLost
from ionian.impl.runtime.objects.handles import Dict, Lock, Queue
from ionian.impl.runtime.objects.store import Objects

__all__ = ["ClaimLost", "Dict", "Lock", "Objects", "Queue"]
