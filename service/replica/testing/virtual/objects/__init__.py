"""The second part of a simulated run: locks, queues, clients and classes that change.

It has a cluster of its own, since no history or trace continues across a restore.

- `sample_application.py`: the object, in each generation of its classes. `workers.py`: its users.
- `oracle.py`: the safety checks on what the workers see. `episodes.py`: the fault scenarios.
- `upgrades.py`: changed defaults, rollbacks, and a release that cannot start.
"""
