"""The former name of `ionian.impl.host.host`."""

from ionian.impl.host.host import *  # noqa: F403  # earlier programs may import any of its names
