"""The former name of `ionian.impl.host.raft_host`."""

from ionian.impl.host.raft_host import *  # noqa: F403  # earlier programs may import any of its names
