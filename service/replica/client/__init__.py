"""The client, through which a process outside the cluster uses the replicated object.

- `client.py`, `blocking.py`: what users call. `link.py`: the connection to a healthy member.

The server side is in `replica/operations/client_port.py` and `machine/clients.py`.
"""
