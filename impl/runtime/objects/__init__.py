"""Ready objects. Users import them from `ionian.objects`.

- `store.py`: `Objects`, which a replica holds. `handles.py`: `Dict`, `Queue` and `Lock`.
- `wait_queues.py`: the claims and the waiters of one lock or queue, within the store.
- `access.py`: the same calls for a replica and for a client.
- `decoding.py`: reads values, with the same defaults at every reader.
- `claiming.py`: takes, keeps and withdraws a claim. `claim_guard.py`: ends the block of a lost one.
- `awaited_tasks.py`: finds the tasks that such a block waits for.
"""
