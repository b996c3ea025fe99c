"""Another name of `impl.host.raft_host`."""

import sys

from impl.host import raft_host as _module
from impl.host.raft_host import *  # noqa: F403  # for type checkers

sys.modules[__name__] = _module
