"""Reads all users' files: traces, histories, ITF and topologies.

Files are accepted as loggers, shells and killed processes leave them. This tolerance must never
cause a false passing verdict. So whatever is skipped is counted and named, and whatever looks like
a damaged or misspelt part of a format is an error.

- `file.py`: standard input, gzip, encodings and line ends; the record of what was skipped.
- `input_lines.py`: strict JSON, and errors with file and line.
- `documents.py`: takes the objects of a JSON array as lines.
- `detection.py`: detects the format from the contents.
- `log_lines.py`: finds the JSON objects of a format among the lines of a log.
- `extra_fields.py`: fields of a format that are logged outside its object.
- `field_names.py`: a logger's own fields, letter case, and numbers in quotes.
"""
