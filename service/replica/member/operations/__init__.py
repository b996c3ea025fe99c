"""The operations that users and clients start on a running node. Each one calls the driver.

- `submit.py`: submits a command, once all members support its version.
- `membership.py`: membership changes, address changes and leadership transfers.
- `closing.py`: takes a snapshot when the node closes.
- `backups.py`: writes a backup of a running node.
- `compare_states.py`: compares the members' states on request.
- `client_port.py`: serves the commands and reads of remote clients.
"""
