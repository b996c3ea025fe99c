"""Measures the speed of Ionian and of its peers. Each page of figures names the program that wrote it, such as `python -m benchmarks` for RESULTS.md.

Modules:

- `__main__.py`, `explorers.py`: RESULTS.md: Ionian, Spin and TLC.
- `implementation.py`: IMPLEMENTATION.md.
- `cores.py`, `compiled.py`, `histories.py`, `pysyncobj_peer.py`: the measurements for IMPLEMENTATION.md.
- `throughput.py`: the figures of SIMULATION.md and REFINEMENT.md.
- `proofs.py`, `guidance.py`, `latency.py`: PROOFS.md, GUIDANCE.md and docs/latency.md.
- `paxos_states.py`: counts the states of Paxos without a search.
- `page.py`: tables, targets and `--write`.
"""
