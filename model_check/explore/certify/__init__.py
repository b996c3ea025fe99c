"""The fourth stage: checks the closed set that a search has returned.

- `stage.py`: gets the certificate, and turns the checker's answer into the search's ending.
- `checker/`: the checker of certificates. Its docstring lists what a certified verdict trusts.
- `compiled_steps.py`: lets the audit compare the checker's generated code with CPython.
"""
