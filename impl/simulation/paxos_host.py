"""The former name of `ionian.impl.host.paxos_host`."""

from ionian.impl.host.paxos_host import *  # noqa: F403  # earlier programs may import any of its names
