"""Which mechanical changes of `impl/raft` does `ionian refine impl raft` find?

Run `python -m benchmarks.mutation`, after `pip install -e ".[mutation]"`.

- `sample.py`: a seeded sample of all mutants that mutmut makes.
- `trial.py`: the runs of the command for one mutant, up to the first divergence.
- `__main__.py`: runs the sample, and prints the table.
- `results.json`: the result for each mutant. A run continues from there; `--again` begins again.
- `survivors.toml`: the class of each survivor, with its reason. They are model-labelled.

`python -m benchmarks.mutation.exhaustive raft` takes no sample, and needs no extra:

- `deletions.py`: every mutant that deletes a statement, or an operand of a condition.
- `exhaustive.py`: tries each on the runs that reach its lines, and prints the survivors.
- `harmless.toml`: the survivors that are known to be harmless, each with its reason.
"""
