"""Ready objects. Users import them from `ionian.objects`.

- `store.py`: `Objects`, which a replica holds. `handles.py`: `Dict`, `Queue` and `Lock`.
- `access.py`: the same calls for a replica and for a client. `claiming.py`: claims that expire.
"""
