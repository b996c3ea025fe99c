"""What etcd's clients send and expect.

- `messages.py`: the messages. `schema.py`: makes protobuf classes of them.
- `health.py`: the messages of gRPC's health service.
- `errors.py`: etcd's errors. `checks.py`: stateless validation of requests.
"""
