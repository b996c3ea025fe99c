"""TLC on an exported protocol, and the manifest of what it found.

`TLA2TOOLS_JAR=/path/to/tla2tools.jar python -m tests.model_check.tlc [WORD ...]` runs TLC again on
every entry whose name has all the words, and rewrites the manifest.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import asdict, dataclass, field, fields, replace
from functools import cache
from pathlib import Path

from ionian.language import ir
from ionian.model_check.checking.refine import mapping_to
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.model_check.shared.running.history import unread_history, without_history
from ionian.model_check.tla import abstract_module, export
from ionian.spec.language import Protocol, Scope
from ionian.spec.quorums import explicit

JAR = "TLA2TOOLS_JAR"
MANIFEST = Path(__file__).with_name("tlc_counts.json")
_ROOT = Path(__file__).parents[2]
_DEADLOCK = 11
_VIOLATED = {
    _DEADLOCK: r"(Deadlock) reached",
    12: r"Invariant (\w+) is violated",
    13: r"(?:Action property|Temporal property|Temporal properties) (\w+)",
}
# An invariant that reads no variable is evaluated before the search.
_VIOLATED[151] = r"The invariant of (\w+) is equal to FALSE"
# Where it is a step that the abstract module does not allow, TLC names the place of that module's
# `Spec`.
_NO_STEP = r"Action property line .* of module (\w+) is violated"


@dataclass(frozen=True)
class Found:
    """What TLC found.

    `property` and `steps` belong to the shortest counterexample, the counts to the whole space.
    """

    verdict: str = ""
    property: str | None = None
    steps: int | None = None
    distinct_states: int | None = None
    depth: int | None = None


@dataclass(frozen=True)
class Entry(Found):
    """What TLC was asked, and what it found.

    Without `distinct_states` the verdict alone was asked for: the whole space is beyond TLC, or
    bounded.
    """

    spec: str = ""
    scope: dict[str, int] = field(default_factory=dict)
    without: list[str] = field(default_factory=list)
    quorums: dict[str, list[list[int]]] = field(default_factory=dict)
    constraints: list[str] = field(default_factory=list)
    symmetry: bool = False
    refines: str = ""
    unfair: list[str] = field(default_factory=list)
    max_depth: int | None = None

    @property
    def name(self) -> str:
        """A short name."""
        words = [self.spec.rpartition("/")[2], "-".join(map(str, self.scope.values()))]
        words += [f"without {self.without[0]}"] if self.without else []
        words += ["with other quorums"] if self.quorums else []
        words += ["up to symmetry"] if self.symmetry else []
        words += [f"unfair {self.unfair[0]}"] if self.unfair else []
        words += [f"refines {self.refines.rpartition('/')[2]}"] if self.refines else []
        words += [f"within {self.max_depth} steps"] if self.max_depth else []
        return " ".join(filter(None, words))

    def protocol(self) -> Protocol:
        """The protocol at the entry's scope."""
        quorums = {sort: explicit(*members) for sort, members in self.quorums.items()}
        return _class(self.spec)(Scope(**self.scope), without=tuple(self.without), quorums=quorums)

    def mapping(self) -> ir.Refinement | None:
        """The refinement mapping that TLC checks as well."""
        return mapping_to(_class(self.spec), _class(self.refines)) if self.refines else None

    def line(self) -> str:
        """The entry in the manifest: what was asked, then what was found."""
        values, unsaid = asdict(self), asdict(Entry())
        found = [f.name for f in fields(Found)]
        return json.dumps(
            {
                name: values[name]
                for name in sorted(values, key=found.__contains__)
                if values[name] != unsaid[name]
            }
        )


def _class(spec: str) -> type[Protocol]:
    """A shipped protocol, or one in a file."""
    return find_protocol(str(_ROOT / spec) if ".py" in spec else spec)


def entries() -> list[Entry]:
    """The manifest."""
    return [Entry(**e) for e in json.loads(MANIFEST.read_text(encoding="utf-8"))["runs"]]


@cache
def _level_of_the_first_step() -> int:
    """What `TLCGet("level")` is in a constraint. Releases of TLC differ by one."""
    module = (
        "---- MODULE Count ----\nEXTENDS Naturals, TLC\nVARIABLE x\n"
        'Init == x = 0\nNext == x\' = x + 1\nBound == TLCGet("level") <= 2\n====\n'
    )
    files = {"Count.tla": module, "Count.cfg": "INIT Init\nNEXT Next\nCONSTRAINT Bound\n"}
    _, output = _tlc("Count", files, ["-deadlock"])
    return 4 - int(re.findall(r"(\d+) distinct states found", output)[-1])


def _within(steps: int, module: str, configuration: str) -> tuple[str, str]:
    """Bound the depth by TLC's level, which is exact with one worker."""
    body, end = re.split(r"^(?====+$)", module, flags=re.MULTILINE)
    bound = f'WithinDepth == Checker!TLCGet("level") < {_level_of_the_first_step() + steps}'
    module = f"{body}Checker == INSTANCE TLC\n{bound}\n{end}"
    return module, f"{configuration}CONSTRAINT WithinDepth\n"


def _run(
    protocol: Protocol,
    properties: bool,
    symmetry: bool,
    constraints: list[str],
    mapping: ir.Refinement | None,
    unfair: list[str],
    max_depth: int | None,
) -> tuple[int, str]:
    module, configuration = export(protocol, symmetry, mapping)
    if max_depth is not None:
        module, configuration = _within(max_depth, module, configuration)
    for name in unfair:
        module, count = re.subn(rf"    /\\ [^\n]*[WS]F_vars\([^\n]*\b{name}\b[^\n]*\n", "", module)
        assert count == 1, name
    for name in constraints:
        configuration = configuration.replace(f"\\* CONSTRAINT {name}\n", f"CONSTRAINT {name}\n")
    if not properties:
        configuration = (
            "\n".join(
                line
                for line in configuration.splitlines()
                if not line.startswith(("INVARIANT", "PROPERTY"))
            )
            + "\n"
        )
    name = protocol.ir.name
    files = {f"{name}.tla": module, f"{name}.cfg": configuration}
    if mapping is not None:
        abstract, _ = abstraction(protocol, mapping.name)
        files[f"{abstract.ir.name}.tla"] = abstract_module(abstract)
    # `-deadlock` turns the check for deadlocks off.
    return _tlc(name, files, [] if properties else ["-deadlock"])


def _tlc(name: str, files: dict[str, str], options: list[str]) -> tuple[int, str]:
    """TLC's exit status and output for the module `name` among some files."""
    with tempfile.TemporaryDirectory() as folder:
        for file, text in files.items():
            Path(folder, file).write_text(text, encoding="utf-8")
        command = ["java", "-XX:+UseParallelGC", "-cp", os.environ[JAR], "tlc2.TLC", *options]
        command += ["-workers", "1", "-metadir", f"{folder}/states", "-config", f"{name}.cfg", name]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout


def check_with_tlc(
    protocol: Protocol,
    symmetry: bool = False,
    constraints: list[str] | None = None,
    counted: bool = True,
    mapping: ir.Refinement | None = None,
    unfair: list[str] | None = None,
    max_depth: int | None = None,
) -> Found:
    """TLC's verdict, the property violated and after how many steps; where `counted`, the distinct
    states of the whole space and its depth in steps.
    """
    asked = symmetry, constraints or [], mapping, unfair or [], max_depth
    status, output = _run(protocol, True, *asked)
    found = Found("holds")
    if status in _VIOLATED:
        refused = re.findall(_NO_STEP, output)
        (violated,) = [mapping.name for _ in refused if mapping is not None] or re.findall(
            _VIOLATED[status], output
        )
        if several := re.search(r"Temporal properties (.*) were violated", output):
            # Ionian reports the first one in the spec.
            violated = next(
                p.name for p in protocol.ir.properties if p.name in re.findall(r"\w+", several[1])
            )
        found = Found(
            "violated",
            violated.lower() if status == _DEADLOCK else violated,
            max(map(int, re.findall(r"^State (\d+):", output, flags=re.MULTILINE)), default=1) - 1,
        )
        if violated in {p.name for kind in ir.TEMPORAL for p in protocol.ir.of_kind(kind)}:
            # There are many loops, and TLC's need not be as long as ours.
            found = replace(found, steps=None)
        if not counted:
            return found
        # TLC stops at a violation: the space is counted by a run that checks nothing.
        status, output = _run(protocol, False, *asked)
    if status != 0:
        raise AssertionError(f"TLC ended with status {status}:\n{output[-4000:]}")
    if not counted:
        return found
    states = re.findall(r"([\d,]+) distinct states found, 0 states left", output)
    depth = re.findall(r"depth of the complete state graph search is (\d+)", output)
    return replace(
        found, distinct_states=int(states[-1].replace(",", "")), depth=int(depth[-1]) - 1
    )


def ask(entry: Entry) -> Found:
    """What TLC finds for an entry."""
    protocol = entry.protocol()
    if mapping := entry.mapping():
        # `ionian refine` checks no property, so it needs less history than the export.
        protocol = without_history(protocol, unread_history(protocol.ir, mapping))
    return check_with_tlc(
        protocol,
        entry.symmetry,
        entry.constraints,
        entry.distinct_states is not None,
        mapping,
        entry.unfair,
        entry.max_depth,
    )


def main(words: list[str]) -> None:
    """Run TLC on the entries whose names have the words; the manifest is rewritten after each."""
    runs = entries()
    for i, entry in enumerate(runs):
        if all(word in entry.name for word in words):
            found = ask(entry)
            sys.stdout.write(f"{entry.name}: {found}\n")
            runs[i] = replace(entry, **asdict(found))
            write(runs)


def write(runs: list[Entry]) -> None:
    """Write the manifest, one run a line."""
    manifest = json.loads(MANIFEST.read_text(encoding="utf-8"))
    head = "".join(f'  "{name}": {json.dumps(manifest[name])},\n' for name in ("tlc", "how"))
    lines = ",\n".join(f"    {run.line()}" for run in runs)
    MANIFEST.write_text(f'{{\n{head}  "runs": [\n{lines}\n  ]\n}}\n', encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
