"""A temporary git repository with a copy of `impl`, in which the command runs."""

import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from tests.conformance.mutants.quoting import requoted
from tests.preloaded import run_python

ROOT = Path(__file__).parents[3]


@dataclass(frozen=True)
class Printed:
    status: int
    screen: str
    errors: str

    @property
    def text(self) -> str:
        """The output, whatever its line breaks."""
        return " ".join(self.screen.split())

    def fits_the_screen(self) -> bool:
        # In a real clone, the paths of pages are relative.
        lines = self.screen.replace(f"{ROOT}/docs/", "docs/").splitlines()
        return len(lines) <= 23 and max(map(len, lines)) <= 80


class Repository:
    def __init__(self, folder: Path, cache: Path | None = None) -> None:
        self.folder = folder
        # A test may run within a git hook, whose variables name another repository.
        self.environment = {k: v for k, v in os.environ.items() if not k.startswith("GIT_")}
        self.environment |= {
            "PYTHONPATH": f"{folder}{os.pathsep}{ROOT}",
            "COLUMNS": "80",
            "IONIAN_NO_GIT": "",
            "IONIAN_CACHE_DIR": str(cache or folder.parent / "cache"),
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GIT_CEILING_DIRECTORIES": str(folder.parent),
        }
        shutil.copytree(ROOT / "impl", folder / "impl", ignore=shutil.ignore_patterns("__py*"))
        (folder / ".gitignore").write_text("__pycache__\n")
        self.git("init", "--initial-branch=main")
        self.commit()

    def git(self, *words: str) -> str:
        command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.org", *words]
        return subprocess.check_output(command, cwd=self.folder, env=self.environment, text=True)

    def commit(self) -> None:
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=A change")

    def edit(self, file: str, old: str, new: str) -> None:
        path = self.folder / file
        source = path.read_text()
        old, new = requoted(source, old, new)
        assert old in source, f"{file} has no {old!r} any more"
        path.write_text(source.replace(old, new))

    def line_of(self, file: str, text: str) -> int:
        lines = (self.folder / file).read_text().splitlines()
        return next(number for number, line in enumerate(lines, 1) if text in line)

    def in_a_terminal(self, words: str) -> str:
        """What a short command shows to a person. It must succeed."""
        command, (ours, theirs) = [sys.executable, "-m", "ionian", *words.split()], os.openpty()
        with open(ours, "rb", buffering=0) as screen, open(theirs, "wb") as out:
            subprocess.run(command, cwd=self.folder, env=self.environment, stdout=out, check=True)
            return screen.read(4096).decode()

    def ionian(self, words: str) -> Printed:
        done = run_python(["-m", "ionian", *words.split()], self.folder, self.environment)
        return Printed(done.returncode, done.stdout, done.stderr)

    def python(self, script: str, *arguments: str) -> str:
        """What a script prints. It must succeed."""
        done = run_python(["-c", script, *arguments], self.folder, self.environment)
        assert done.returncode == 0, done.stderr
        return done.stdout
