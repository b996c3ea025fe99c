"""Ready objects on a replica: `Dict`, `Queue` and `Lock`. They share one `Replica(Objects())`."""

from ionian import check_packages

check_packages(only="impl")

from ionian.impl.runtime.errors import ClaimLost  # noqa: E402  # after the check
from ionian.impl.runtime.objects.handles import Dict, Lock, Queue  # noqa: E402  # after the check
from ionian.impl.runtime.objects.store import Objects  # noqa: E402  # after the check

__all__ = ["ClaimLost", "Dict", "Lock", "Objects", "Queue"]
