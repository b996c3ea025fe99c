"""Runs Python on a copy of `impl` whose messages have been changed, as a feature would."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


class ChangedCopy:
    def __init__(self, folder):
        self.folder = folder
        shutil.copytree(ROOT / "impl", folder / "impl")

    def replace(self, file, old, new):
        path = self.folder / "impl" / file
        source = path.read_text(encoding="utf-8")
        assert old in source
        path.write_text(source.replace(old, new, 1), encoding="utf-8")

    def add_fields(self, kind, *lines, file="raft/messages.py"):
        """Append lines to a class."""
        source = (self.folder / "impl" / file).read_text(encoding="utf-8")
        whole = re.search(rf"^class {kind}:.*?\n(?=\n\n\S)", source, re.DOTALL | re.MULTILINE)[0]
        self.replace(file, whole, whole + "".join(f"    {line}\n" for line in lines))

    def add_class(self, name, *lines, is_a_message=True, is_handled=True):
        """Add a message to Raft, with a handler that does nothing."""
        fields = "".join(
            f"    {line}\n" for line in ("term: int", "sender: int", "receiver: int", *lines)
        )
        member = f"    {name} |\n" if is_a_message else ""
        start = "Message = (\n"
        self.replace(
            "raft/messages.py", start, f"@dataclass\nclass {name}:\n{fields}{start}{member}"
        )
        if is_a_message and is_handled:
            table = "_KINDS: dict[type[Message], _Checks] = {\n"
            row = f"{name}: (check_any, None, lambda node, m: None),\n"
            self.replace("raft/core.py", table, f"from .messages import {name}\n{table}{row}")

    def run(self, code):
        environment = os.environ | {"PYTHONPATH": f"{self.folder}{os.pathsep}{ROOT}"}
        command = [sys.executable, "-c", code]
        return subprocess.run(
            command, cwd=self.folder, env=environment, capture_output=True, text=True, check=False
        )

    def output_of(self, code):
        ended = self.run(code)
        assert ended.returncode == 0, ended.stderr
        return ended.stdout

    def import_error(self, module):
        ended = self.run(f"import ionian.impl.{module}")
        assert ended.returncode == 1
        return ended.stderr.splitlines()[-1]
