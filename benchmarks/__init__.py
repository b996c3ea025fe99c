"""Measures the speed of Ionian and of its peers.

With `--write`, these programs replace their sections of docs/reference/performance.md:

- `__main__.py`, `explorers.py`: exploring with Ionian and Spin.
- `against_tlc.py`: whole checks with Ionian and TLC.
- `commands.py`: checks and proofs, from start to exit.
- `code_proofs.py`: `prove impl`, whole and after a change.
- `implementation.py`, with `cores.py`, `compiled.py` and `histories.py`: the cores in `impl/`, and
  linearizability.
- `runtime.py`, with `replicas.py`, `slow_links.py`, `waiters.py` and `pysyncobj_peer.py`: `Replica`
  in three processes, beside PySyncObj.
- `serve/`: `ionian serve` beside etcd.

Targets and comparisons with an earlier release are only printed:

- `diagrams.py`, with `against_release.py`: decision diagrams compared with explicit states.
- `certificates.py`: `check` with and without certification.
- `rounds.py`: large scopes of Raft, round by round.
- `workers.py`: how that method uses several workers, and that small checks do not pay for it.
- `many_shared_values.py`: boxes of `durable-raft`, and that Raft does not pay for their speed.
- `owed_messages.py`: one part of that method alone, beside plain boxes.
- `edit_loop.py`: `check` on small clusters, with an empty cache and after an edit.
- `walks.py`, with the spec `deep_violation.py`: the random walks during a long `check`.
- `in_turns.py`: the cores and `refine impl`.
- `proof_targets.py`: the proofs, and `prove impl --call` after an edit.
- `second_runs.py`: proofs after an edit, with the cache.
- `refactors/`: `prove impl raft`, and `--against` for ten edits in a row.
- `spec_proofs.py`: the proofs of specs, with and without their hints.
- `quick_test.py`: `refine impl --quick`, the full test, and the report of a rare bug.
- `shortening.py`: the report of a failing refinement test.
- `timeouts.py`: `linearize` with and without timeouts that nobody reads.

Also in this folder:

- `latency.py`: the output in docs/how-to/estimate-latency.md.
- `mutation/`: which mechanical changes of the cores the refinement tests find.
- `inference/`: specs for `prove --suggest`.
- `paxos_states.py`: counts the states of Paxos without a search.
- `page.py`, `machines.py`: tables, targets and `--write`.
- `archives.py`: unpacks an earlier release.
"""
