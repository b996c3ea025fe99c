"""Saved searches: their folders, and how one resumes after the spec or Ionian has changed.

- `folder.py`: writes and reads the folder. `upgrade.py`: reads one of format 2.
- `options.py`: which search a folder holds.
- `spec_digest.py`: identifies a spec, here and in the caches.
- `digest.py`: lets a search recognize its spec, whichever release has saved it.
- `properties.py`: lets a search resume after the spec has gained properties.
- `lists.py`: recomputes a search whose release has ignored the order of a list.
- `former_specs.py`, `former_witnesses.py`: the IR that an earlier release had.
- `hashed_properties.py`: the properties in the digests of 0.10.0.
- `former_scope_bounds.py`: the steps that a search of 0.3.0 or earlier may lack.
"""
