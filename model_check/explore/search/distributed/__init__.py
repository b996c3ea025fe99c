"""One search on many workers, which may be on many machines.

A search over boxes assigns its own tasks, and `boxes.py` only transports them. The rest of this
folder is for searches over states.

A level is one ordered list, and worker w holds its w-th contiguous part. Each fingerprint belongs
to one worker, its owner. Level by level:

1. `expand`, `send`: each worker expands its part, and sends the fingerprints it found to their
   owners.
2. `claim`: each owner enters what worker 0 has sent, then worker 1, and so on. It answers with a
   bit for each: was it known?
3. `absorb`: each worker drops the known states. The others are its part of the next level.

Worker 0's part comes before worker 1's. So the first of equal states in breadth-first order wins,
whatever the timing, and all statistics are those of one machine. States stay where they were found.
They only move, between neighbours, when the parts are uneven (`give`, `take`).

`part.py` is one worker: arrays in, arrays out. `search.py` has the loop over the levels. It takes
any `WorkerGroup`; `on_ray.py` is the one for Ray.

If the search is saved, each worker writes its own files of a checkpoint
(`explore/saved/folder.py`), and may forget old fingerprints as one machine does. Otherwise the loop
keeps the links of all states, 4 bytes each.
"""
