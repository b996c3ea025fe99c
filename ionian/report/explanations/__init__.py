"""The reports of `ionian why`.

- `property.py`, `lemma.py`, `rule.py`, `definition.py`: the answer for each kind of name.
- `lemma_list.py`: the list of names.
- `one_screen.py`: cuts an answer that is longer than a screen.
"""
