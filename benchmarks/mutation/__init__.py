"""Which mechanical changes of `impl/raft` does `ionian refine impl raft` find?

Run `python -m benchmarks.mutation`, after `pip install -e ".[mutation]"`.

- `sample.py`: a seeded sample of all mutants that mutmut makes.
- `trial.py`: the runs of the command for one mutant, up to the first divergence.
- `__main__.py`: runs the sample, and prints the table.
- `results.json`: the result for each mutant. A run continues from there; `--again` begins again.
- `survivors.toml`: the class of each survivor, with its reason. They are model-labelled.

`python -m benchmarks.mutation.exhaustive raft` takes no sample, and needs no extra:

- `deletions.py`: every mutant that deletes a statement, or an operand of a condition.
- `effects.py`: probes, which show the runs that each of them could change.
- `deletion_trials.py`: the order of these runs, and the trial of one mutant.
- `exhaustive.py`: tries all mutants, saves the results in `build/mutation`, and prints the table.
- `finders.json`: for each run, the digests of the mutants that it has found. It is tried first.
- `harmless.toml`: the survivors by class, each with its reason. They are model-labelled.

`python -m benchmarks.mutation.places` counts the reports that name the mutated function.

`python -m benchmarks.mutation.scopes raft` mutates the spec instead, to measure a plain
`ionian check`. `spec_mutants.py` and `typed_values.py` make its mutants.
`python -m benchmarks.mutation.walk_seeds` tries the walks after a broken proof with ten seeds.

`python -m benchmarks.mutation.labs paxos` measures the grader of a lab. `lab_mutants.py` makes its
mutants, and `lab_survivors.toml` has a model-labelled reason for each survivor.
"""
