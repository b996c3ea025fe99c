"""Finds the places where Python would share a collection, and the IR would not.

The IR has only values. Python has objects, which several names and variables may hold:

    log = self.log[n]
    self.write(n, v)          # self.log[n].append(v)
    self.commit = len(log)    # Python counts the new entry; the IR does not

A cross-check would notice this only in the states that it samples. So there is one rule:
**nothing may read a collection after it was changed in place through another holder.** A holder is
a local name, a parameter, a running `for`, a variable or a fixed value. The last two outlive the
step, so they always count as read. If the rule holds, values and objects give the same result.

The check runs each definition once on symbolic arguments, and follows the objects through
helpers, branches, loops and containers. Two entries of a map may be the same, unless the guards
and conditions on the way show that their keys differ. They may also show that a change does
nothing, as `s.update(s)`, or that it concerns another key or member than the one that is read.

Two differences are part of the language, and give a warning instead of an error. `self.x |= s`
makes a new set, as it does for a `frozenset`. And no two variables share a value between steps.

- `notes.py`: what the parser records in the IR about copies and changes in place.
- `check.py`: checks a whole protocol. Start here.
- `statements.py`, `expressions.py`: the symbolic run.
- `heap.py`: the holders of objects, and what a change in place does to them.
- `holdings.py`: the objects within one value.
- `facts.py`: symbolic values, and which of them may be equal.
- `messages.py`: the errors and warnings.
"""
