"""The former name of `impl.host.multi_paxos_host`."""

from impl.host.multi_paxos_host import *  # noqa: F403  # earlier programs may import any of its names
