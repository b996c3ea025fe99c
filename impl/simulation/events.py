"""The former name of `ionian.impl.host.events`."""

from ionian.impl.host.events import *  # noqa: F403  # earlier programs may import any of its names
