"""One rule for all requests: a stable cluster completes each one, without a retry, in time.

The spec lets a node ignore anything, and the liveness oracle sends one request at a time and
repeats it. So neither notices a read that starves, or one that is dropped beside another. Here all
members submit commands and reads in every tick, while transfers, membership changes and compactions
go on. No message is lost or overtaken, but each takes time. Only what clients see is checked.

The load lasts until its early requests have completed, which shows starvation. Then it stops, which
shows a request that only a later one would complete.

docs/explanation/refinement-tests.md#every-request-is-answered has the bounds.

For an example of a missed bound, take a leader that counts a reply only for its latest round of
reads. It serves one client well. But if a read arrives in each tick, each reply is for an earlier
round, and no read is ever answered.

These are all the exceptions to the rule:

- If the leader hands over, for a transfer or its own removal, its term's open reads and forwarded
  commands may be lost. Nodes may refuse requests, and bounds count from two round trips after the
  election. With `lease_ticks`, a new Raft leader also waits for old leases.
- While a change adds or removes a member, that node's reads and forwarded commands may be lost or
  refused. If a change takes the vote of a transfer's target, the transfer may be given up.
- With `forward_proposals=False`, followers refuse commands.
- With a small `max_uncommitted_bytes` or `max_open_slots`, the leader may refuse commands, and drop
  forwarded ones. With one of these limits, or a small `max_inflight` or `max_batch_bytes`, at most
  3 commands are open, and each bound grows by 3 round trips. A membership change gets one more for
  each entry of the log.
- If the storage lacks its snapshot for a moment, each bound grows by one round trip.
- Without `pre_vote` or `check_quorum`, a node that has missed its removal may depose the leader. A
  node whose term is later than the leader's would always do so, so the check adds no such node.
- If `election_ticks` is at most 3 round trips, the cluster is not stable, and nothing is demanded.
  With small limits, a transfer is demanded only above 5 round trips.

The files:

- `clients.py` submits the requests, and applies the rule.
- `requests.py` says when a request is complete, and how long that may take.
"""
