"""The one way in for users' files: traces, histories, ITF and topologies.

Files come as loggers, shells and killed processes leave them. Tolerance must never make a green
verdict. So whatever is skipped is counted and named, and whatever looks like a damaged or misspelt
part of a format is an error.

- `file.py`: standard input, gzip, encodings and line ends; the record of what was skipped.
- `documents.py`: takes the objects of a JSON array as lines.
- `detection.py`: tells the format from the contents.
- `log_lines.py`: finds the JSON objects of a format among the lines of a log.
- `extra_fields.py`: fields of a format that stand beside its object.
- `field_names.py`: a logger's own fields, letter case, and numbers in quotes.
"""
