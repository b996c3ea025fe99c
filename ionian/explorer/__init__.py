"""Ionian Explorer: a protocol in the browser.

The reader decides which node acts next and which message arrives.

Every page is a GET, and its address names all of it: the scope, the removed rules, and the steps so
far (`address.py`). So a link is a state, the browser's own buttons go back and forward, and the
server only keeps what it computed last. Recorded runs and histories are too large for an address:
the server keeps the files that were opened, and an address names one by its digest.

The server is for one reader on one machine. It takes the protocol from the command line, never from
an address, and refuses requests of other sites (`guard.py`). All requests run in one thread,
because CPython evaluates specs in one context.

The pages work without a script. The one that they have adds keys, updates a search, and shows a
step without reloading the page.

Also in this folder:

- `server.py`, `pages/`: routes, templates and style.
- `view.py`, `cluster.py`: the page of a state, and what a node shows.
- `steps.py`: which steps are possible, and why others are not.
- `levels.py`, `play.py`: the levels of the game, and their pages.
- `behaviours.py`, `recorded.py`: the run of an address, and branching off a recorded run.
- `graph.py`, `history.py`: drawings of the next states, and of a history.
- `witness_paths.py`: paths to the spec's witnesses, for a graph that is too large to draw.
- `lemmas.py`: the properties and lemmas of the proof, and the order in which a run breaks them.
- `rules.py`: each rule in the paper, the spec, the code and the proof.
- `search.py`: the shortest path to a violation.
- `files.py`: what can be opened and saved.
"""
