"""The former name of `ionian.impl.host.multi_paxos_host`."""

from ionian.impl.host.multi_paxos_host import *  # noqa: F403  # earlier programs may import any of its names
