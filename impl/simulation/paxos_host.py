"""The former name of `impl.host.paxos_host`."""

from impl.host.paxos_host import *  # noqa: F403  # earlier programs may import any of its names
