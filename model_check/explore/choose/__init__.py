"""The second stage: lists the searches to try, from the spec and the options alone.

The list begins with the most reductions that the request allows:

    boxes round by round, unless the scope is small
    boxes
    covering, or breadth-first search with `--eager`
    breadth-first search with all messages; a large one alternates with decision diagrams
    the interpreter, with and then without `--eager`
    a short search by the interpreter, only after a failed audit

An entry is skipped if it would fail as an earlier one did (`Entry.may_follow`).

- `stage.py`: the list, and the interpreter's entries.
- `compiled.py`: the entries of the native engine.
- `rounds.py`: the entry for the search by rounds.
- `entries.py`: what they all need to make an entry.
"""
