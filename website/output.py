"""Replaces the last build of the site. Its folder may also have other files, such as a CNAME."""

import shutil
from pathlib import Path

_INDEX = ".ionian-files"
"""Lists the files of the last build."""


def replace_site(built: Path, site: Path) -> None:
    """Copy a build into the site's folder. Raises FileExistsError for a user's file in its way."""
    new, present, index = _files(built), _files(site), site / _INDEX
    old: set[str] = set()
    if index.exists():
        old = set(index.read_text(encoding="utf-8").splitlines())
    elif {".buildinfo", "_static/source.css"} <= present:
        old = new  # releases up to 0.9.0 write no list
    if clashes := (new & present) - old:
        raise FileExistsError(f"{site / min(clashes)} is not from a build of the site; move it")
    for name in old & present:
        (site / name).unlink()
    site.mkdir(parents=True, exist_ok=True)
    index.write_text("\n".join(sorted(new)), encoding="utf-8")
    shutil.copytree(built, site, dirs_exist_ok=True)


def _files(folder: Path) -> set[str]:
    return {file.relative_to(folder).as_posix() for file in folder.rglob("*") if file.is_file()}
