"""A client: it uses a cluster's object from a process that is no member.

- `client.py`, `blocking.py`: what users call. `link.py`: the connection to any useful member.

The members' part is in `replica/operations/client_port.py` and `machine/clients.py`.
"""
