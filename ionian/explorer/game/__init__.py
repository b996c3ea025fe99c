"""The levels of `ionian play`.

Each asks the player to do something, and most ask for what a rule of the protocol forbids.

- `levels.py`: the story, the task and the set-up of each level.
- `goals.py`: each task as a condition. A run wins once it has reached a state that satisfies it.
- `dead_ends.py`: states from which a task can no longer be done.
- `play.py`: a level as a page.
"""
