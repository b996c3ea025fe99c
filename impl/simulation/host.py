"""Another name of `impl.host.host`."""

import sys

from impl.host import host as _module
from impl.host.host import *  # noqa: F403  # for type checkers

sys.modules[__name__] = _module
