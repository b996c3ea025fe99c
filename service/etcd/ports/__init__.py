"""How clients reach the services.

- `listening.py`: sockets. `certificates.py`: TLS. `port.py`: accepts clients.
- `http/`: turns the bytes of a connection into calls of an ASGI application.
- `rpc.py`: gRPC. `gateway.py`: JSON. Both are ASGI applications.
- `quotas.py`: the limits on calls and unfinished requests. `deadlines.py`: timeouts.
- `monitoring.py`: `/health` and the like.
- `metrics.py`: what `/metrics` shows, by prometheus-client.
"""
