"""One rule for all requests: a stable cluster completes each one, without a retry, in time.

The spec lets a node ignore anything, and the liveness oracle sends one request at a time and
repeats it. So neither notices a read that starves, or one that is dropped beside another. Here all
members submit commands and reads in every tick, while transfers, membership changes and compactions
go on. No message is lost or overtaken, but each takes time. Only what clients see is checked.

The load lasts until its early requests have completed, which shows starvation. Then it stops, which
shows a request that only a later one would complete.

docs/explanation/refinement-tests.md#every-request-is-answered has the bounds and their exceptions.

- `clients.py` submits the requests, and applies the rule.
- `requests.py` says when a request is complete, and how long that may take.
- `network.py` lets time pass.
"""
