"""The console, verdicts and caveats of all reports.

- `printing.py`, `caveats.py`: wrapped text, the verdict with its caveats, and the next command.
- `property_names.py`: the properties of a passing verdict.
- `terminal.py`: escapes the control characters in users' text.
- `size_labels.py`: what each size of a scope counts, such as "log entries".
- `sources.py`: says which checkout was checked, and refuses a wrong one.
- `output_kinds.py`: recognizes the files that an output may replace.
"""
