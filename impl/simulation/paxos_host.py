"""Another name of `impl.host.paxos_host`."""

import sys

from impl.host import paxos_host as _module
from impl.host.paxos_host import *  # noqa: F403  # for type checkers

sys.modules[__name__] = _module
