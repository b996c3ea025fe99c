"""The first stage: rewrites the spec, and decides which reductions apply.

A protocol names the reductions that the command line uses by default (`default_reductions`). For
Raft these are symmetry and the reduction of messages.

- `stage.py`: validates the request, and finds the history that no property reads.
- `decided_properties.py`: decides in advance the properties that would disable reductions.
- `normal_form/`: rewrites the uses of large sets, so that equivalent specs are equally fast.
- `reduction/`: the analyses behind `--eager`, covering and boxes.
"""
