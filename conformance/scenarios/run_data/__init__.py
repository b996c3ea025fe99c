"""The data of a random run: its commands, its first numbers, and how its messages arrive.

Schedules alone miss a bug that needs a certain value. For example, `m.term is node.current_term`
works up to term 256, and always if the message holds the sender's own object. So each run also
draws settings for its data. They do not change which events the run draws, and the search for a
shorter run drops those that the failure does not need.

- `commands.py` has the pool of commands, and the reserved ones that a node must refuse.
- `first_state.py` lets terms, ballots and indexes start at large values.
- `encoding.py` delivers messages through a codec.
- `draw.py` draws all of these settings.
"""
