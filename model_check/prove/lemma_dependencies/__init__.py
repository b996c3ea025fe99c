"""Which lemma needs which others, and why.

- `needs.py`: which of the lemmas that an obligation uses are needed.
- `minimal.py`: removes the others from its support.
- `why.py`: the answer of `ionian why` for a lemma.
- `graph.py`, `picture.py`: the proof graph, and its drawing as SVG.
"""
