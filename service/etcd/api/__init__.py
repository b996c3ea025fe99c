"""What etcd's clients send and expect.

- `messages.py`: the messages. `schema.py`: makes protobuf classes of them.
- `health.py`: the messages of gRPC's health service.
- `long_responses.py`: encodes a large response in pieces, also as JSON.
- `errors.py`: etcd's errors. `checks.py`: stateless validation of requests.
"""
