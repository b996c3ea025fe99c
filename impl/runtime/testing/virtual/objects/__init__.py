"""The second part of a simulated run: locks, queues, clients and classes that change.

It has a cluster of its own, since no history or trace goes on across a restore.

- `sample_application.py`: the object, in each generation of its classes. `workers.py`: its users.
- `oracle.py`: what they may never see. `episodes.py`: what happens to them.
- `upgrades.py`: changed defaults, rollbacks, and a release that cannot start.
"""
