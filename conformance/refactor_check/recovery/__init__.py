"""Compares how fast two versions of a replicated log recover, under drawn loads of real sizes.

The runs of the refinement tests scale all sizes down, and check fixed bounds. A rule that depends
on real byte counts passes them, and so does a slowdown that stays within a bound.

- `loads.py` draws the clients, the links, the disks and the faults.
- `timed_run.py` runs a load on one version, in simulated time. `links.py` has its links.
- `figures.py` has what a run measures, and the threshold for a worse figure.
- `comparison.py` runs the loads on both versions, and confirms and shrinks a worsening.
"""
