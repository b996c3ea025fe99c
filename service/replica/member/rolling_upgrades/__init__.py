"""Lets members run different versions of the user's code.

A member's new classes count only once it has read its whole log with them, so a release that cannot
start blocks no commands. Meanwhile, a command that only its old or only its new classes can read
waits for the outcome: up to an election timeout, or 5 s if the command would otherwise be refused.
A member that has never read the log is not consulted.

- `versions.py`: admits commands for a new version of `apply` once all members have it.
- `compatibility.py`: chooses each entry's format, and rejects commands that a member cannot read.
- `default_choice.py`: picks defaults that all members can read.
- `after_restart.py`: records this node's defaults, and confirms its classes.
- `removed_fields.py`: refuses a new field that would get the default of a removed one.
"""
