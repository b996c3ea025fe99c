"""Says how to install an optional part of Ionian, in a command that works in any folder."""

import importlib.util
import shutil
import sys
from pathlib import Path

from ionian.folders import PACKAGE
from ionian.platforms.shell import command_line

_ROOT = PACKAGE.parent


def install_command(extra: str) -> str:
    """The command that adds an extra, such as `explorer`, to the Ionian that is running."""
    if not (_ROOT / "pyproject.toml").is_file():
        # Ionian is installed, so the installer keeps it, and fetches only what the extra needs.
        return command_line(*_installer(), f"ionian[{extra}]")
    clone = "." if _ROOT.samefile(".") else _ROOT
    return command_line(*_installer(), "-e", f"{clone}[{extra}]")


def _installer() -> list[str]:
    """An installer for this Python. A plain `pip` may belong to another one, as with pipx."""
    pip = shutil.which("pip")
    if pip is not None and Path(pip).parent == Path(sys.executable).parent:
        return ["pip", "install"]
    if importlib.util.find_spec("pip") is not None:
        return [sys.executable, "-m", "pip", "install"]
    # uv makes environments without pip.
    return ["uv", "pip", "install", "--python", sys.executable]
