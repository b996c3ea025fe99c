"""Another name of `impl.host.events`."""

import sys

from impl.host import events as _module
from impl.host.events import *  # noqa: F403  # for type checkers

sys.modules[__name__] = _module
