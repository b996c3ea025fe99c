"""The former name of `impl.host.events`."""

from impl.host.events import *  # noqa: F403  # earlier programs may import any of its names
