"""Views: how a proof survives a refactor, although its trusted files stay as they are.

Clauses, pre-states and claims speak only of an *abstract node*, whose fields keep their names. A
*view* is one small file that relates it to the real node. It says where a field has moved, how to
*read* an abstract field that the code no longer stores, and how to *build* a real field that the
abstract node lacks. `proofs/code/README.md` has its syntax.

Suppose that a refactor replaces the lists `terms` and `commands` by one list `entries`. The view
then gets two *readers*, such as `[e.term for e in log.entries]`, and one *builder*, which zips the
two lists. `terms` is now a *computed* field, and `entries` a *built* one. A field that both nodes
have is *stored*. A *pre-state* is the arbitrary node from which a call is proved, and a *clause* is
a part of its invariant. `../__init__.py` defines the engine's other terms.

**No view can give a false PROVED.** A view that only reads could: it would show the clauses a vote
that the code has forgotten. So the proof checks the way back, too. Write `build(a)` for the real
node that the view makes of an abstract node `a`. The induction hypothesis is:

    Between calls, the real node is `build(a)`, for some `a` that satisfies the invariant.

1. Each call is proved from `build(a)`, for *every* such `a`. The trusted files choose `a`, so the
   view cannot leave one out.
2. After the call, the view reads an abstract node `b`. It may return anything, because `b` is only
   a witness. The path claims that `b` has its shapes, that it satisfies the invariant, and that
   `build(b)` equals the real node. That last claim is the *rebuild*.
3. The constructor must pass the same claims. So each real state is among those of step 1.

Hence every call of a real run is one that some path has checked. Its messages, Readys, results and
writes are compared with the spec directly. A wrong view either builds states in which a claim
fails, or fails to rebuild a state that the code reaches. In effect, a view adds ghost fields to
the code, and an invariant about the real ones that is both assumed and claimed.

The argument needs these rules:

- **The view cannot change the proof.** Its file is parsed and never imported. It has only
  functions and two tables, and imports nothing of the engine (`file.py`).
- **It cannot assume anything.** Its functions run as code under proof. An error, a change of the
  node or an unbounded loop leaves the proof open. Such a loop would be an assumption, because
  inputs on which it never ends reach no claim. Lines that only the view runs do not count as
  reached (`confinement.py`).
- **A builder sees only the abstract node and the constants**, in a copy (`viewed.py`). A reader's
  result is copied too, so no two abstract fields share a container, as in step 1.
- **The rebuild compares all that code can observe**: classes, all fields, order, and which fields
  share an object. It ignores an order only where step 1 has every order (`comparison.py`).
- **A call may replace an object that the node owns, but only by one that step 1 covers**: with the
  same class and the same constants (`holders.py`).
- **What a caller gets never passes through the view.** The obligations call the real methods. An
  outbox and the storage may only move, and a field that callers read must equal the real attribute
  of that name (`abstract.py`).
- **A list that the node hands out and keeps must be declared as shared**, and then never changes
  (`proofs/code/raft/ownership.py`). An object of a class that is handed out cannot change either.
- **A loop treats a field that is read like a stored one.** An iteration may change it only if the
  trusted frame says so. Built fields are then built again, in place (`renewal.py`).

`matching.py` compares a view with the classes before any solving, and guesses renames. A guess is
only a default line of the view. `placement.py` has the result. `drafts.py` writes the lines that
are missing, and `likeness.py` helps both. `viewer.py` makes, reads and checks the objects of a
run, and `rebuild.py` claims the rebuild. `plain.py` reads a node outside a proof.
`unread.py` gives shapes to the fields that no clause reads.
`shapeless_fields.py` words the report for a new field that has no shape.
`inner_names.py` follows renamed classes, functions and methods, and says why that is sound too.
"""
