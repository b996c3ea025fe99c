"""The connections between replicas.

Each node dials each other member, and sends on that connection. Both ends begin with a greeting.
Frames for a peer that is down or slow are dropped; Raft sends them again. A snapshot gets its own
connection, so heartbeats do not wait behind it. Bad bytes close their connection, and no more.
A peer whose greeting was accepted is trusted to follow Raft.

An open socket proves nothing. The dialer sends pings, and replaces a connection that stays silent.
Timeouts count silence, never the size of a transfer: a large frame is answered while it arrives.

- `frames.py`: what is sent. `connection.py`: the bytes around it, and the limits.
- `endpoints.py`: addresses. `certificates.py`: TLS. `admission.py`: which peers are accepted.
- `listener.py`: incoming sockets. `peers.py`: greeting, dialing and dialing again.
- `discovery.py`: a question from outside the cluster.
"""
