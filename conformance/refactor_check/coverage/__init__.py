"""Coverage of the changed code: `probes.py` measures it, and `reach.py` lists the gaps."""
