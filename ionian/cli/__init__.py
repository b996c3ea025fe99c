"""The command line: one module for each command.

`main.py` lists the commands and turns errors into one message and exit status 2. It imports a
command's module when the command is used, and reads the help texts without importing anything. So
`ionian --help` is quick, and `ionian trace` does not wait for LLVM or Z3.

`shared/search_options.py` has the options that several commands share. A command checks its options and its output
files before the work begins, runs an engine, prints a report from `ionian/report`, and returns the
exit status of the verdict. Files are written completely or not at all.

Also in this folder:

- `model_checking/check.py`, `model_checking/simulate.py`, `model_checking/refine.py`, `model_checking/break_rules.py`, `model_checking/replay.py`: commands that explore a spec.
- `model_checking/thorough.py`: the scopes of `check --thorough` and `check --without`.
- `model_checking/bmc.py`, `model_checking/induct.py`, `proofs/prove.py`: commands that use Z3.
- `proofs/suggest.py`: `prove --suggest`.
- `proofs/why.py`: `why`. `proofs/why_answers.py`: its answers, which `prove --why` also gives.
- `shared/broken_lemmas.py`: the lemmas along a counterexample.
- `implementations/refine_impl.py`, `implementations/run_cluster.py`, `implementations/run_real.py`, `implementations/latency.py`: commands that run an
  implementation.
- `operations/serve.py`: the flags of `ionian/serve`.
- `implementations/trace.py`, `implementations/linearize.py`: commands that check recorded files.
- `model_checking/explore.py`, `model_checking/export.py`, `model_checking/list_specs.py`: `explore` and `play`, `export`, `list`.
- `shared/files.py`, `shared/long_search.py`, `shared/watch.py`: options for output files, for long searches, and
  `--watch`.
- `shared/command_kinds.py`, `shared/protocols.py`: read SPEC and its scope, and build the protocol.
- `shared/output.py`: the report and the files of a search.
- `shared/option_groups.py`: the sections of each command's help.
- `shared/option_clashes.py`: keeps the options of a scope apart from those of a command.
- `shared/internal_error.py`: reports a bug of Ionian, with status 4.
- `reference.py`: writes docs/reference/cli.md from the commands.
- `../report/shared/sources.py`: makes sure that the present checkout is checked.
"""

USAGE_ERROR, INCONCLUSIVE, INTERNAL_ERROR = 2, 3, 4
"""The exit statuses of a command that ends without a verdict."""
