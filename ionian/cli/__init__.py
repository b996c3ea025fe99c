"""The command line: one module for each command.

`main.py` lists the commands and turns errors into one message and exit status 2. It imports a
command's module when the command is used, and reads the help texts without importing anything. So
`ionian --help` is quick, and `ionian trace` does not wait for LLVM or Z3.

`common.py` has the options that several commands share. A command checks its options and its output
files before the work begins, runs an engine, prints a report from `ionian/report`, and returns the
exit status of the verdict. Files are written completely or not at all.

Also in this folder:

- `check.py`, `simulate.py`, `refine.py`, `breaking.py`, `replay.py`: commands that explore a spec.
- `thorough.py`: the scopes of `check --thorough` and `check --without`.
- `bmc.py`, `induct.py`, `prove.py`: commands that use Z3.
- `suggesting.py`: `prove --suggest`.
- `why_command.py`: `why`. `why.py`: its answers, which `prove --why` also gives.
- `dominoes.py`: the lemmas along a counterexample.
- `refine_impl.py`, `run_cluster.py`, `run_real.py`, `latency.py`: commands that run an
  implementation.
- `serve.py`: the flags of `ionian/serve`.
- `trace.py`, `linearize.py`: commands that check recorded files.
- `explore.py`, `export.py`, `listing.py`: `explore` and `play`, `export`, `list`.
- `files.py`, `long_search.py`, `watch.py`: options for output files, for long searches, and
  `--watch`.
- `command_kinds.py`, `protocols.py`: read SPEC and its scope, and build the protocol.
- `output.py`: the report and the files of a search.
- `option_groups.py`: the sections of each command's help.
- `clashes.py`: keeps the options of a scope apart from those of a command.
- `internal_error.py`: reports a bug of Ionian, with status 4.
- `reference.py`: writes docs/cli.md from the commands.
- `sources.py`: makes sure that the present checkout is checked.
"""

USAGE_ERROR, INCONCLUSIVE, INTERNAL_ERROR = 2, 3, 4
"""The exit statuses of a command that ends without a verdict."""
