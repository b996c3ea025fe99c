"""The variants and their true answers, and what `ionian check` says about them.

A variant's docstring begins with its answer, and then gives the reason:

- `Correct:` it is safe, and recovers with a minority down and all earlier messages lost.
- `Unsafe:` some run violates a safety property.
- `Stuck:` it is safe, but some reachable state cannot recover.

A later paragraph may begin with `The proof may be lost:` if the variant is correct, or with
`The bug is beyond the scopes:` if it is unsafe. Only then is a lost proof an acceptable verdict.
`A repair restores it.` adds that `prove --suggest` must find the missing lemmas.
The answers are model-labelled. They come from reasoning, so never change one to fit a check.
"""

import ast
import json
import os
import subprocess
import sys
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path

FOLDER = Path(__file__).parent
ADDED = "added_"
"""The prefix of the true properties that a test adds. A violation of one is never the answer."""

PROCESSOR_SECONDS = {"raft": 1200, "multi_paxos": 400, "paxos": 150, "other": 60}
"""For each process of a check, by family. The limits are there to end a loop, not to time it."""

_WITH_LIMIT = """
import os, resource, sys
seconds = int(sys.argv[1])
resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 1))
resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
os.execv(sys.executable, [sys.executable, *sys.argv[2:]])
"""


class Answer(StrEnum):
    CORRECT = "Correct"
    UNSAFE = "Unsafe"
    STUCK = "Stuck"


@dataclass(frozen=True)
class Variant:
    source: str
    family: str
    answer: Answer
    may_lose_proof: bool
    has_repair: bool


def names_in(folder):
    return sorted(f"{folder}/{path.stem}" for path in (FOLDER / folder).glob("*.py"))


def family_of(name):
    stem = Path(name).name
    return next((family for family in PROCESSOR_SECONDS if stem.startswith(family)), "other")


def read(name):
    source = (FOLDER / f"{name}.py").read_text(encoding="utf-8")
    docstring = ast.get_docstring(ast.parse(source))
    answer = Answer(docstring.partition(":")[0])
    declaration = {
        Answer.CORRECT: "\nThe proof may be lost:",
        Answer.UNSAFE: "\nThe bug is beyond the scopes:",
    }.get(answer)
    may_lose_proof = declaration is not None and declaration in docstring
    has_repair = "A repair restores it." in docstring
    return Variant(source, family_of(name), answer, may_lose_proof, has_repair)


@dataclass(frozen=True)
class Verdict:
    """The status of a check, and the findings in its JSON."""

    status: int
    violated: str | None
    proved: frozenset[str]
    lost_proofs: frozenset[str]
    recovery: tuple[str, ...]
    has_alarm: bool
    is_incomplete: bool
    """Whether a search has stopped early, or no scope has reached some witness."""
    report: str = field(compare=False, repr=False)


def run(variant, folder, command, *options, caches_obligations=True):
    """Run a command in a process of its own. The file and the cache are in `folder`."""
    folder.mkdir(exist_ok=True)
    (folder / "variant.py").write_text(variant.source, encoding="utf-8")
    environment = os.environ | {
        "IONIAN_CACHE_DIR": str(folder / "cache"),
        "PYTHONDONTWRITEBYTECODE": "1",  # a test may replace the file within a second
    }
    environment.pop("IONIAN_OBLIGATION_CACHE", None)  # `conftest.py` turns it off; users do not
    if not caches_obligations:
        environment["IONIAN_OBLIGATION_CACHE"] = "off"
    seconds = PROCESSOR_SECONDS[variant.family]
    words = ["-m", "ionian", command, "variant.py", *options]
    done = subprocess.run(
        [sys.executable, "-c", _WITH_LIMIT, str(seconds), *words],
        cwd=folder,
        env=environment,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    failure = f"no verdict within {seconds} processor seconds: status {done.returncode}"
    assert done.returncode in (0, 1, 3), f"{failure}\n{done.stderr}"
    return done


def check(variant, folder, *, workers=1, caches_obligations=True):
    options = ("--workers", str(workers), "--json", "-")
    done = run(variant, folder, "check", *options, caches_obligations=caches_obligations)
    assert done.stdout, f"no JSON: status {done.returncode}\n{done.stderr}"
    return _verdict(done.returncode, json.loads(done.stdout), done.stderr)


def _verdict(status, result, report):
    recoveries = result["recovery"] or []
    scopes = [result, *result["further_scopes"]]
    reached = {w for s in scopes for w, depth in s["witnesses"].items() if depth is not None}
    return Verdict(
        status=status,
        violated=result["property"],
        proved=frozenset(result["proof"]["properties"] if result["proof"] else ()),
        lost_proofs=frozenset(result["lost_proofs"]),
        recovery=tuple(recovery["finding"] for recovery in recoveries),
        has_alarm=any(recovery["alarm"] for recovery in recoveries),
        is_incomplete=bool(result["stopped"] or result["witnesses"].keys() - reached),
        report=report,
    )


def is_right(verdict, variant):
    if verdict.has_alarm:
        return (
            variant.answer is Answer.STUCK
            and verdict.status in (1, 3)
            and verdict.violated in (None, "recovery_check")
        )
    if verdict.violated:
        is_about_safety = verdict.violated not in ("deadlock", "type_invariant", "recovery_check")
        return (
            variant.answer is Answer.UNSAFE
            and verdict.status == 1
            and is_about_safety
            and not verdict.violated.startswith(ADDED)
        )
    if verdict.status == 3:
        return variant.may_lose_proof and bool(verdict.lost_proofs) and not verdict.is_incomplete
    return variant.answer is Answer.CORRECT and verdict.status == 0


def assert_right(verdict, variant):
    assert is_right(verdict, variant), f"{variant.answer}, but {verdict}\n{verdict.report}"
