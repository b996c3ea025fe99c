"""Which proofs `ionian prove --suggest` finds without a lemma, and how soon.

- `textbook/`: three small specs. Each has a class `Proof` with lemmas, for comparison.
- `protocols/`: twelve protocols that papers on invariant inference use (SWISS, IC3PO, DuoAI),
  written anew. The list was fixed before the search existed.
- `__main__.py`: runs them, and Paxos.
"""
