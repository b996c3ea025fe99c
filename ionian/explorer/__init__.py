"""Ionian Explorer: a protocol in the browser.

The reader decides which node acts next and which message arrives.

Every page is a GET, and its address names all of it: the scope, the removed rules, and the steps so
far (`address.py`). So a link is a state, the browser's own buttons go back and forward, and the
server only keeps what it computed last. Recorded runs and histories are too large for an address:
the server keeps the files that were opened, and an address names one by its digest.

The server is for one reader, or for a class. It takes the protocol from the command line, never
from an address, and refuses requests of other sites (`guard.py`). All requests run in one thread,
because CPython evaluates specs in one context. After an edit of the spec, a new process answers
them (`versions.py`, `sources.py`).

The pages work without a script. The one that they have adds keys, updates a search, shows a step
without reloading the page, asks for dead ends, and lets each tab return to its last state.

A run survives an edit of the spec as far as its steps are still possible, and the other steps
return if the edit is undone. An opened run keeps its own quorums, unless the explorer was started
with `--quorums`. The check of an opened history stops after a minute.

Also in this folder:

- `server.py`, `site.py`: the socket, and the routes.
- `templates.py`, `pages/`, `wording.py`: templates, style and words.
- `view.py`, `cluster.py`: the page of a state, and what a node shows.
- `steps.py`, `refusals.py`: which steps are possible, and why others are not.
- `stuck.py`: the steps that remain after the faults of a stuck run.
- `game/`: the levels.
- `behaviours.py`, `recorded.py`: the run of an address, and branching off a recorded run.
- `notices.py`: what a page says if an address does not fit the spec or the settings.
- `graph.py`, `history.py`: drawings of the next states, and of a history.
- `witness_paths.py`: paths to the spec's witnesses, for a graph that is too large to draw.
- `lemmas.py`: the properties and lemmas of the proof, and the order in which a run breaks them.
- `rules.py`: each rule in the paper, the spec, the code and the proof.
- `search.py`, `searches.py`: the shortest path to a violation, and the searches of all visitors.
- `files.py`, `stored_runs.py`, `uploads.py`: what can be opened and saved, and the open files.
"""
