"""Runs the commands of docs/how-to/simulate-a-cluster.md again.

`python -m benchmarks.latency` compares their output with the page. `--write` replaces it there.

All times are virtual, so the output is the same on every machine.
"""

import argparse
import re
import shlex
import sys
import tempfile
from pathlib import Path

from benchmarks.page import ROOT, call, ionian

PAGE = ROOT / "docs" / "how-to" / "simulate-a-cluster.md"
PICTURE = ROOT / "docs" / "pictures" / "latency.png"
TRANSCRIPT = re.compile(
    r"(?<=^```text\n)\$ ionian (latency[^\n]*)\n.*?(?=^```)", re.DOTALL | re.MULTILINE
)
OWN = "my-regions.toml"


def transcript(page: str, command: str) -> str:
    """A command and its output. The command runs in a folder with the page's example topology."""
    (own,) = re.findall(r"^```toml\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, OWN).write_text(own, encoding="utf-8")
        printed = call(
            [sys.executable, "-m", "ionian", *shlex.split(command)],
            f"ionian {command}",
            folder=folder,
            COLUMNS="80",
            PYTHONPATH=str(ROOT),
        )
    printed = printed.replace(f"{ROOT.as_posix()}/", "")  # a page's path, as a clone shows it
    lines = [line.rstrip() for line in printed.splitlines()]
    return "\n".join([f"$ ionian {command}", *lines, ""])


def main() -> None:
    """Run the page's commands.

    With `--write`, put their output into the page and draw the picture.
    """
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.latency",
        description="Check the output that docs/how-to/simulate-a-cluster.md shows.",
    )
    parser.add_argument(
        "--write",
        action="store_true",
        help=f"replace the output in {PAGE.name}, and {PICTURE.name}",
    )
    write = parser.parse_args().write
    page = PAGE.read_text(encoding="utf-8")
    made = TRANSCRIPT.sub(lambda found: transcript(page, found[1]), page)
    if not write:
        print("current" if made == page else "not current: run it with --write")
        return
    PAGE.write_text(made, encoding="utf-8")
    ionian(
        "latency",
        "--topology",
        "three-continents",
        "--nodes",
        "3",
        "--nodes",
        "5",
        "--nodes",
        "7",
        "--crashes",
        "1",
        "--plot",
        str(PICTURE),
    )
    print(f"written: {PAGE}, {PICTURE}")


if __name__ == "__main__":
    main()
