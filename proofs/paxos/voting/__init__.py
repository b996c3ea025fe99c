"""The proof of `spec/abstract/voting.py`, which Paxos refines."""
