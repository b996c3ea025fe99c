"""Shrinks a run that fails, and says why it fails.

- `shorten.py` looks for a shorter run: with fewer nodes, simpler settings, or a variation.
- `delta_debugging.py` leaves out items of any list; here, events.
- `repeat.py` keeps the meaning of the other events: the same message arrives, and the same timer
  expires.
- `reason.py` gives the reason in one sentence.
- `places.py` names the lines of the core that the failure leads to. It replays the short run
  (`traced_replay.py`) under a tracer that works for any code (`line_trace.py`).
- `entered_changes.py` finds the uncommitted changes whose functions the run enters.
- `key_events.py` finds the events that the failure is about.
"""
