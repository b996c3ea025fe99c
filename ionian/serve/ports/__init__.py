"""How clients reach the services.

- `rpc.py`: gRPC, by grpcio. `gateway.py`: JSON, `/health`, `/version` and `/metrics`, by Starlette.
- `metrics.py`: what `/metrics` shows, by prometheus-client.
- `listening.py`: sockets and certificates.
"""
