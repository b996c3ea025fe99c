"""Builds the site in `build/site`. The status is 1 after a broken link or a warning of Sphinx."""

import argparse
import sys
import tempfile
from importlib.util import find_spec
from pathlib import Path

from website import link_check, linked_files
from website.output import replace_site
from website.pages import ROOT, write_sources

SITE = ROOT / "build" / "site"


def main() -> int:
    """Build the site from scratch, so that a deleted page cannot hide a broken link."""
    argparse.ArgumentParser("python -m website", description=__doc__).parse_args()
    if not all(map(find_spec, ("sphinx", "myst_parser", "furo"))):
        print("error: the site needs Sphinx; run: pip install -e '.[website]'", file=sys.stderr)
        return 2
    from sphinx.cmd.build import build_main  # noqa: PLC0415  # after the message above

    with tempfile.TemporaryDirectory() as work:
        sources, cache, built = Path(work, "sources"), Path(work, "cache"), Path(work, "site")
        write_sources(sources)
        folders = ["-c", Path(__file__).parent, "-d", cache, sources, built]
        status = build_main(["--quiet", "--fail-on-warning", *map(str, folders)])
        linked_files.write(built)
        problems = list(link_check.problems(built))
        try:
            replace_site(built, SITE)
        except FileExistsError as error:
            print(f"error: {error}", file=sys.stderr)
            return 2
    for problem in problems:
        print(f"error: {problem}", file=sys.stderr)
    if status or problems:
        return 1
    print(f"open {(SITE / 'index.html').as_uri()}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
