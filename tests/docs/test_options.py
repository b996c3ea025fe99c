"""Every option of the command line is in a document that also names a command with this option."""

import re
from pathlib import Path

import click

from ionian.cli.implementations.refine_impl import refine_impl
from ionian.cli.main import ionian

ROOT = Path(__file__).parents[2]


def test_every_option_has_a_document() -> None:
    pages = [
        page.read_text(encoding="utf-8")
        for page in (
            ROOT / "README.md",
            ROOT / "CONTRIBUTING.md",
            *ROOT.glob("docs/**/*.md"),
            *ROOT.glob("proofs/*.md"),
        )
    ]
    context = click.Context(ionian)
    commands = [
        (name, ionian.get_command(context, name)) for name in ionian.list_commands(context)
    ] + [("refine impl", refine_impl)]
    options, documented = set(), set()
    for name, command in commands:
        commands += [
            (f"{name} {part}", inner) for part, inner in getattr(command, "commands", {}).items()
        ]
        mentioned = {
            word
            for page in pages
            if f"ionian {name}" in page
            for word in re.findall(r"(?<![\w-])-[\w-]+", page)
        }
        own = {
            (*p.opts, *p.secondary_opts)
            for p in command.params
            if isinstance(p, click.Option) and not p.hidden
        }
        options |= own
        documented |= {names for names in own if mentioned.intersection(names)}
    assert len(options) > 50
    assert options - documented == set()
