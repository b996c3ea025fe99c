"""The options, inputs and outputs that commands share.

- `command_kinds.py`: reads SPEC and its scope.
- `option_groups.py`: the sections of each command's help.
- `short_help.py`: the summary that `-h` prints, with an example for each command.
- `piped_json.py`: keeps standard output free for `--json -`.
- `option_clashes.py`: resolves name clashes between a scope's options and a command's.
- `size_synonyms.py`: suggests `--acceptors` for `--nodes`, and so on.
- `seconds.py`: the type of the time limits.
- `search_options.py`, `long_search.py`, `watch.py`: the options of searches.
- `output.py`, `files.py`, `broken_lemmas.py`: the report and the output files, with their options.
- `overwriting.py`: which existing files an output option may replace.
- `next_commands.py`: the command to suggest after a passing check.
- `questions.py`: the option `--show`.
- `conditions.py`: the options `--witness` and `--invariant`.
- `error_message.py`: reports the user's mistake, with status 2.
- `internal_error.py`: reports a bug in Ionian, with status 4.
"""
