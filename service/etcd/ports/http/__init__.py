"""Turns the bytes of a connection into calls of an ASGI application.

Libraries implement the protocols, but Ionian manages the connection and sets each limit. A web
server's policies are meant for browsers, and would reject etcd's clients: they send a URL as their
authority, probe by HTTP/1.0, and cancel thousands of calls at once.

- `connection.py`: what both versions share. The first bytes choose the version.
- `http1.py`: HTTP/1.0 and 1.1, by h11.
- `http2.py`, `stream.py`: HTTP/2, by libnghttp2.
- `header_blocks.py`: the only bytes of HTTP that Ionian parses itself.
- `site.py`: the application, and what it is told about a request.
"""
