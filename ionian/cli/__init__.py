"""The command line: one module for each command.

`main.py` lists the commands and turns errors into one message and exit status 2. It imports a
command's module only when the command is used, and reads the summaries without importing anything.
So `ionian --help` is quick, and `ionian trace` does not wait for LLVM or Z3.

A command checks its options and output files before the work begins, runs an engine, prints a
report from `ionian/report`, and returns the verdict's exit status. Files are written completely or
not at all.

- `model_checking/`: commands that check a spec in a finite scope.
- `proofs/`: `prove`, `prove impl` and `why`.
- `operations/`: commands for a real cluster.
- `implementations/`: commands that test and measure an implementation.
- `shared/`: common options, inputs and outputs.

The help also becomes docs/reference/cli.md. Give a shared option the same first sentence in every
command, so that the page lists it once.
"""

USAGE_ERROR, INCONCLUSIVE, INTERNAL_ERROR = 2, 3, 4
"""The exit statuses of a command that ends without a verdict."""
