"""Measures the latency of writes, reads and failover on simulated clusters.

`docs/how-to/simulate-a-cluster.md` explains the figures.

- `topology.py` reads regions and round trips from TOML files. Times are whole microseconds.
- `methods.py` lists the ways to write and to read. `minimum.py` has a formula for the minimum of
  each.
- `measure.py` times one operation after the other. The next begins when the cluster is idle again,
  so nothing waits in a queue. The observer of the run is the only client, and stops the timer at
  the event that produces the answer. To choose the leader, it stops the clocks of all other nodes.
- `outage.py`: clients write all the time, and the leader crashes. The longest pause between two
  successful writes is the outage.

Without jitter, the time measured equals the formula to the microsecond, on random topologies too.
So tests find a message that waits for a tick, a write that is not parallel, or a quorum that is too
large, because each makes the latency wrong.

Also in this folder:

- `study.py`: all figures of a topology, and their percentiles
  (`ionian/report/implementations/latency.py` prints them).
- `plot.py`: the picture.
- `errors.py`: `LatencyError`.
"""
