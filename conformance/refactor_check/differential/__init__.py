"""Differential testing: gives each event to the old and the new code.

`loading.py` imports the old code under another name, and `paired_hosts.py` pairs each host with an
old one. `outputs.py` compares what their callers see. A run is compared up to its first difference,
because its later events respond only to the new code. `behaviour.py` counts such runs, and shrinks
one. `fields.py` also compares the nodes themselves, for a warning.
"""
