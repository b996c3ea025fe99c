"""Keeps the runs that the judge has accepted, so that a later check need not judge them again.

A run is a function of the judge's code and the implementation's. Its tape (`recorded_run.py`) has each
event, the functions that this event has entered, and a checksum of all that its host held
afterwards (`checksums.py`). It also has the functions that ran outside the events, because the judge
or the run called them. With the same judge, other code makes the same run in two cases:

1. The run has entered no changed function.
2. It has entered them only within events, and each such event leaves the same host again
   (`../replay.py`). By induction, the judge then reads the same, and the run takes the same turns.

Both cases need code that keeps nothing outside its hosts, which `module_values.py` checks after each run.
Any doubt leads to a fresh run, which `recorder.py` records. `cache.py` keeps the files.
"""
