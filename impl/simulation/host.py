"""The former name of `impl.host.host`."""

from impl.host.host import *  # noqa: F403  # earlier programs may import any of its names
