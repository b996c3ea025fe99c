"""Unpacks the code of release 0.12.0 and stored samples, for benchmarks and tests."""

import tarfile
from pathlib import Path

RELEASE = "020426a6"
"""The commit of 0.12.0, the oldest release that may share a cluster with this tree."""
STORED = Path(__file__).parents[1] / "tests" / "data" / "stored"
RELEASE_ARCHIVE = STORED / RELEASE / "impl.tar.xz"
"""What its replica, client and cores need, as `git archive` wrote it. Never write it again."""


def unpack(file: Path, folder: Path) -> None:
    """Extract one of the archives in `tests/data/stored`."""
    with tarfile.open(file) as archive:
        archive.extractall(folder, filter="data")
