"""Lets members run different versions of the user's code.

- `versions.py`: admits commands for a new version of `apply` once all members have it.
- `compatibility.py`: chooses each entry's format, and rejects commands that a member cannot read.
- `default_choice.py`: picks defaults that all members can read.
- `after_restart.py`: records this node's defaults, and confirms its classes.
- `removed_fields.py`: refuses a new field that would get the default of a removed one.
"""
