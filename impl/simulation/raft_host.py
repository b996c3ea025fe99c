"""The former name of `impl.host.raft_host`."""

from impl.host.raft_host import *  # noqa: F403  # earlier programs may import any of its names
