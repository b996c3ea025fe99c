"""The connections between replicas.

Each node dials each other member, and sends on that connection. Both ends begin with a handshake.
Frames for a peer that is down or slow are dropped; Raft sends them again. A snapshot gets its own
connection, so heartbeats do not wait behind it. Bad bytes close their connection, and no more. A
peer whose handshake was accepted is trusted to follow Raft.

An open socket proves nothing. The dialer sends pings, and replaces a connection that stays silent.
Timeouts count silence, never the size of a transfer: a large frame is answered while it is still
arriving.

- `frames.py`: the frame types, except those of Raft's messages (`impl/runtime/message_frames.py`).
- `connection.py`: framing and size limits.
- `endpoints.py`: addresses. `certificates.py`: TLS. `admission.py`: which peers are accepted.
- `old_peers.py`: refuses a peer that is too old.
- `listener.py`: incoming sockets. `peers.py`: dialing, handshakes and reconnecting.
- `discovery.py`: lets a non-member ask who the members are.
"""
