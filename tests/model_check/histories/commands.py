"""Runs `ionian linearize` on a string, and checks that terminal, JSON and Python agree."""

import io
import json
from contextlib import redirect_stderr, redirect_stdout
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from ionian.cli.main import run
from ionian.model_check.histories import MODELS, check_history, read_history

check_from_empty = partial(check_history, existing_data=False)
"""For a history whose keys are known to start empty."""


@dataclass(frozen=True)
class Answer:
    status: int
    said: str
    result: dict


def op(client, operation, arguments, invoked, returned=None, /, **more):
    """One line of a history. By default it takes one unit of time."""
    times = {"invoked": invoked, "returned": invoked + 1 if returned is None else returned}
    return {
        "client": client,
        "operation": operation,
        "arguments": arguments,
        **times,
        "outcome": "ok",
    } | more


def linearize(
    folder: Path, lines, model="register", *, key=None, first_values=None, missing_key=None
) -> Answer:
    path, written = folder / "history", folder / "result.json"
    text = lines if isinstance(lines, str) else "".join(f"{json.dumps(line)}\n" for line in lines)
    path.write_text(text)
    options = [
        *(["--key", key] if key else []),
        *(["--missing-key", missing_key] if missing_key is not None else []),
        *(["--initial-values", first_values] if first_values else []),
    ]
    with redirect_stdout(io.StringIO()) as shown, redirect_stderr(shown):
        status = run(["linearize", str(path), "--model", model, "--json", str(written), *options])
    said = " ".join(shown.getvalue().split())
    if status == 2:
        return Answer(status, said, {})
    (found,) = json.loads(written.read_text())
    history = read_history(path, None, MODELS[model], key_field=key, missing_key=missing_key)
    result = check_history(
        history, MODELS[model], existing_data=first_values and first_values == "unknown"
    )
    assert bool(result) is (status == 0)
    assert found["caveats"] == [caveat.to_json() for caveat in result.caveats]
    assert all(str(caveat) in said for caveat in result.caveats)
    return Answer(status, said, found)
