"""The proof of `spec/raft_family/any_raft.py`. It uses the lemmas of `../deployed/`."""
