"""The command line: one module for each command.

`main.py` lists the commands and turns errors into one message and exit status 2. It imports a command's module when the command
is used, and reads the help texts without importing anything. So `ionian --help` is quick, and `ionian trace` does not wait for
LLVM or Z3.

`common.py` has the options that several commands share. A command checks its options and its output files before the work
begins, runs an engine, prints a report from `ionian/report`, and returns the exit status of the verdict. Files are written
completely or not at all.
"""

USAGE_ERROR, INCONCLUSIVE = 2, 3
"""The exit statuses of a command that ends without a verdict."""
