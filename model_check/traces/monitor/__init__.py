"""The safety monitor: a cross-check of the verdicts VALID and CONFORMS.

The validators check the guards of a spec, and must tolerate much that correct Rafts do. The monitor
uses no spec, no quorums and no such exceptions. It trusts each line, and checks three rules:

1. A term has one leader.
2. A committed index has one entry.
3. A leader has all that was committed in earlier terms.

The rules are about terms, not time. So the order between the lines of different nodes does not
matter, and a merged trace is as good as any other. No cost depends on the size of an index.

- `logs.py`: what the lines reveal about the logs.
- `rules.py`: the three rules, and the monitor's report.
- `ionian_lines.py`, `etcd_lines.py`: what a line of each format says.
"""
