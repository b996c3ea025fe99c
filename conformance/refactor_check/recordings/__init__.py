"""Stores the runs that the checker has accepted, so that a later check can reuse them.

A run is a function of the checker's code and the implementation's. Its recording
(`recorded_run.py`) has each event, the functions that the event entered, and a checksum of its host
afterwards (`checksums.py`). It also lists the functions that the checker or the run called between
events. With the same checker, changed code gives the same run in two cases:

1. The run has entered no changed function.
2. It has entered them only within events, and a replay of each such event leaves the host in the
   same state. By induction, the checker then reads the same values, and the run makes the same
   choices.

Both cases need code without state outside its hosts, which `module_values.py` checks after each
run. Any doubt leads to a fresh run, which `recorder.py` records. `cache.py` stores the files.
"""
