"""The levels of `ionian play`.

Each asks the player to do something, and most ask for what a rule of the protocol forbids.

- `levels.py`: the story, the task and the set-up of each level.
- `goals.py`: each task as a condition. A run wins once it has reached a state that satisfies it.
- `lookahead.py`: asks the checker whether a task can still be done.
- `dead_ends.py`: the reasons for some common dead ends, in words.
- `hints.py`: what a level advises in a state.
- `play.py`: a level as a page.
"""
