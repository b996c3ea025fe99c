"""Keeps the IR equal to the program that Python runs.

The parser reads text, and Python runs objects. The two differ after a second definition, an
assignment, a decorator or an import. So the parser starts from the objects, and reads the text
that each was compiled from.

- `marks.py`: the kind of a method, as its decorator has set it.
- `functions.py`: from a function to its text.
- `members.py`: the methods of a class and of all its bases, in Python's order.
- `clashes.py`: refuses a class in which a clash of names would drop a part of the spec.
- `overrides.py`: refuses an `@override` that overrides nothing.
- `inline_names.py`: keeps an `@inline` helper apart from an older subclass's member of that name.
- `added_properties.py`: the properties that a saved search may be older than.
- `inherited_members.py`: the columns and properties of its bases that a class leaves out.
- `parse_record.py`: the objects that an IR was made from. If one is replaced, the class is parsed
  again.
- `own_code.py`: the functions that a user has written or edited.
- `replacements.py`: the actions that replace a dropped one.
- `snapshots.py`: detects fixed sets and tables that have changed in place.
- `lazy_parsing.py`: parses the intermediate classes of a shipped proof only on request.
- `cross_check.py`: compares the IR with the live class before any engine runs. It does not use
  `members.py`, so a bug there causes an error, and not a wrong verdict.
- `value_classes.py`: the cross-check for sorts, enumerations and records.
- `record_classes.py`: the options and special methods that a record may have.
- `bytecode.py`: compares running code with its text.
- `deep_syntax.py`: refuses a function that is nested too deeply to be read.
"""
