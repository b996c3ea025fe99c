"""The built-in objects: a dict, a queue and a lock. Users import them from `ionian.objects`.

A *claim* is a lease on a lock or on a queue item. It expires unless its holder renews it. The
*home* of a handle is the replica or client through which it reaches the cluster.

- `store.py`: `Objects`, the state machine. `handles.py`: `Dict`, `Queue` and `Lock`.
- `wait_queues.py`: the claims and the waiters of one lock or queue, within the store.
- `access.py`: one interface to a replica or a client.
- `decoding.py`: decodes values, with the same defaults for every reader.
- `claiming.py`: acquires, renews and withdraws a claim.
- `claim_guard.py`: cancels the `async with` block of a lost claim.
- `awaited_tasks.py`: finds the tasks that such a block waits for.
"""
