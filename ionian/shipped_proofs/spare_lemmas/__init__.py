"""What `prove --suggest` knows about a shipped proof, beyond the proof itself.

A *spare* lemma is true of a shipped spec, and edits often need it, but the shipped proof does not.
They are kept here, so that an unedited check does not pay for them. They are only guesses.

- `raft.py`: spare lemmas, and how the proof records its history.
- `multi_paxos.py`: a spare lemma.
"""
