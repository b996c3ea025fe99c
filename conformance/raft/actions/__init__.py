"""The actions of random runs that only Raft has."""
