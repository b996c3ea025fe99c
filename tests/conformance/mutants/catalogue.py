"""The mutants of `impl`, each of which `ionian refine impl` has to find.

Run `python -m tests.conformance.mutants.catalogue [--write] [NAME...]`.
"""

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from tests.conformance.mutants import load_mutants as load
from tests.conformance.mutants import rare_mutants as rare
from tests.conformance.mutants import recovery_mutants as recovery
from tests.conformance.mutants import reported_mutants as reported
from tests.conformance.mutants import role_mutants as roles
from tests.conformance.mutants.exchange_mutants import OLD_EXCHANGES
from tests.conformance.mutants.injection import REPOSITORY, NotApplicable, Replacement, write_mutant
from tests.conformance.mutants.lease_mutants import LEASES
from tests.conformance.mutants.paxos_mutants import MERGED_FROM_THE_END, MULTI_PAXOS, PAXOS
from tests.conformance.mutants.raft_mutants import BEYOND_TRACES, MUTANTS
from tests.conformance.mutants.rule_mutants import BREAKING_RULES
from tests.conformance.mutants.stale_mutants import STALE

TABLE = Path(__file__).parent / "MUTANTS.md"
LIMIT = 60
"""The limit for each mutant in processor seconds, so that other load does not count."""
FULL_TEST = 90
"""The processor seconds of all seeds, for a mutant that needs more than two."""
PATIENCE = 600.0
"""The limit in wall seconds, for a mutant that blocks."""


@dataclass(frozen=True)
class Catch:
    """How a mutant was caught: the reason, the processor time, and the length of the shrunk run."""

    by: str
    seconds: float
    length: int
    result: dict[str, Any]


def catch(mutant: Replacement, limit: int = LIMIT) -> Catch | None:
    """Run `ionian refine impl` with a bug; None if it is not found. Raises NotApplicable.

    If a bug only breaks a promise, the command still runs all its seeds. So two are tried first.
    """
    return _catch(mutant, limit, "--seeds=2") or _catch(mutant, limit + FULL_TEST)


def _catch(mutant: Replacement, limit: int, *options: str) -> Catch | None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_mutant(mutant, folder)
        command = [sys.executable, "-m", "ionian", "refine", "impl", mutant.package, "--workers=1"]
        # The folder comes first, so its `impl` is the one that is run.
        environment = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{REPOSITORY}"}
        before = _processor_seconds()
        try:
            found = subprocess.run(
                [*command, *options, "--json", "result.json"],
                cwd=folder,
                env=environment,
                timeout=PATIENCE,
                preexec_fn=partial(_limit_processor, limit) if os.name == "posix" else None,
                capture_output=True,
                check=False,
            )
        except subprocess.TimeoutExpired:
            return None
        seconds = _processor_seconds() - before
        if found.returncode != 1 or seconds > limit:
            return None
        result = json.loads((folder / "result.json").read_text())
        return Catch(_by(result["divergence"], result["check"]), seconds, result["length"], result)


def _limit_processor(seconds: int) -> None:
    import resource

    resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds))


def _processor_seconds() -> float:
    """The processor time of all finished child processes. Windows reports 0."""
    used = os.times()
    return used.children_user + used.children_system


def _by(divergence: dict[str, Any], check: dict[str, str]) -> str:
    """What `ionian refine impl` says of it."""
    if "error" not in divergence:
        return str(divergence["reason"])
    if check["kind"] == "promise":  # a missed bound raises Stuck, too
        return f"the promise {check['name']} is broken"
    kind = divergence["error"].partition(":")[0]
    return "the cluster is stuck" if kind == "Stuck" else f"the implementation raises {kind}"


def table(rows: Sequence[str]) -> str:
    """The table, in Markdown."""
    lines = [
        "# Mutants of the implementations",
        "",
        "Does `ionian refine impl` find real bugs? Each row is one that was put into `impl/` "
        "on purpose. All are found,",
        f"within {LIMIT} seconds of processor time, plus {FULL_TEST} if two seeds are not enough.",
        "",
        "*Reason* is the sentence that the command prints. "
        "*Seconds* are processor time of the whole command. *Events* is the length",
        "of the run that is shown, after it was shrunk.",
        "",
        "`python -m tests.conformance.mutants.catalogue --write` makes this table. "
        "`pytest -m mutants` checks that each is found.",
        "",
        "| mutant | file | reason | seconds | events |",
        "|---|---|---|---|---|",
    ]
    return "\n".join([*lines, *rows]) + "\n"


def _head(mutant: Replacement) -> str:
    return f"| {mutant.name} | `{mutant.package}/"


def _row(mutant: Replacement, found: Catch | None) -> str:
    cells = (
        ("**survives**", "", "")
        if found is None
        else (found.by.replace("|", "\\|"), f"{found.seconds:.1f}", str(found.length))
    )
    return f"{_head(mutant)}{mutant.file}` | {' | '.join(cells)} |"


def everyone() -> list[Replacement]:
    """All bugs, in `impl/raft`, `impl/paxos` and `impl/multi_paxos`."""
    packages = {
        "raft": (*MUTANTS, *BEYOND_TRACES),
        "paxos": PAXOS,
        "multi_paxos": (*MULTI_PAXOS, *LEASES),
    }
    return [replace(m, package=package) for package, bugs in packages.items() for m in bugs]


def with_rare_ones() -> list[Replacement]:
    """Those of the table, and the mutants that need a rare situation."""
    groups = [everyone(), BREAKING_RULES, [MERGED_FROM_THE_END], *rare.OPTIONS.values()]
    groups += [rare.REPLACED_WRITES, rare.RARE_CALLS, rare.INTERRUPTED_CHANGES, rare.OPERATOR_CALLS]
    groups += [reported.BELIEFS_AND_TIMERS, reported.MEMBERS_AND_LEASES, reported.UNFINISHED_WORK]
    groups += [recovery.LAX, recovery.CANDIDATES, recovery.UNDER_PERMANENT_FAULTS]
    groups += [recovery.OF_MULTI_PAXOS, recovery.LAX_OF_MULTI_PAXOS, OLD_EXCHANGES]
    groups += [load.UNANSWERED, load.OVERLAPS, load.SUPPORTED_CANDIDATES]
    groups += [STALE.values()]
    groups += roles.BY_CHECK.values()
    return [mutant for group in groups for mutant in group]


def named(name: str, package: str = "raft") -> Any:
    """The bug of this name."""
    return next(m for m in everyone() if (m.name, m.package) == (name, package))


def main(arguments: Sequence[str]) -> int:
    """Run the named mutants, or all, and print their rows.

    With `--write`, each row goes into the table at once.
    """
    names = [a for a in arguments if not a.startswith("--")]
    rows = {
        m: row
        for m in everyone()
        for row in TABLE.read_text().splitlines()
        if row.startswith(_head(m))
    }
    failed = False
    for mutant in (m for m in everyone() if not names or any(n in m.name for n in names)):
        try:
            rows[mutant] = said = _row(mutant, catch(mutant))
        except NotApplicable as reason:
            said, failed = str(reason), True
        print(said, flush=True)  # noqa: T201  # a command line of its own
        if "--write" in arguments:
            TABLE.write_text(table([rows[m] for m in everyone() if m in rows]))
    return int(failed or any("**survives**" in row for row in rows.values()))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
