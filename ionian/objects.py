"""The built-in objects `Dict`, `Queue` and `Lock`, which share one `Replica(Objects())`."""

from ionian.service.replica.errors import ClaimLost
from ionian.service.replica.objects.handles import Dict, Lock, Queue
from ionian.service.replica.objects.store import Objects

__all__ = ["ClaimLost", "Dict", "Lock", "Objects", "Queue"]
