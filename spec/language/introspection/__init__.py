"""Keeps the IR equal to the program that Python runs.

The parser reads text, and Python runs objects. The two differ after a second definition, an
assignment, a decorator or an import. So the parser starts from the objects, and reads the text
that each was compiled from.

- `marks.py`: the kind of a method, as its decorator has set it.
- `functions.py`: from a function to its text.
- `members.py`: the methods of a class and of all its bases, in Python's order.
- `clashes.py`: refuses a class in which a clash of names would drop a part of the spec.
- `parse_record.py`: the objects that an IR was made from. If one is replaced, the class is read again.
- `snapshots.py`: the same for fixed sets and tables, which may change in place.
- `lazy_parsing.py`: the chapters of a shipped proof are read only on request.
- `cross_check.py`: compares the IR with the live class before any engine runs. It does not use
  `members.py`, so a mistake there ends in a refusal, and not in a wrong verdict.
- `value_classes.py`: the same for sorts, enumerations and records.
- `../rewriting/conversions.py`: makes CPython convert plain values, such as `0` for a term.
- `bytecode.py`: compares running code with its text.
"""
