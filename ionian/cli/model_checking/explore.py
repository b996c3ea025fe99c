"""`ionian explore SPEC` and `ionian play SPEC`: a protocol in the browser, step by step."""

from __future__ import annotations

import importlib
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO

import click

from ionian.cli.shared.command_kinds import SpecCommand
from ionian.cli.shared.option_groups import GroupedCommand
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.platforms.extras import install_command
from ionian.platforms.progress import live_line
from ionian.report.shared.printing import console
from ionian.spec.language import IonianError, Protocol

_PORT = 8270


port_option = click.option(
    "--port",
    type=click.IntRange(1, 65535),
    default=None,
    help=f"Port to listen on (default: {_PORT}, or a free one).",
)
host_option = click.option(
    "--host",
    default="127.0.0.1",
    show_default=True,
    metavar="ADDRESS",
    help="Address to listen on; 0.0.0.0 admits other machines.",
)


@click.command(cls=SpecCommand)
@click.option(
    "--open",
    "file",
    type=click.File("rb"),
    metavar="FILE",
    help="Open a counterexample, a trace or a history.",
)
@host_option
@port_option
def explore(*, protocol: Protocol, file: BinaryIO | None, host: str, port: int | None) -> int:
    """Explore a protocol in the browser, step by step.

    You decide which node acts next and which message arrives. Each page says what is possible and
    what is not, and why. Every state has its own URL.
    """
    return _serve(protocol, host, port, "/", file)


@click.command(cls=GroupedCommand)
@click.argument("spec", type=click.Choice(["raft", "paxos"]))
@host_option
@port_option
def play(*, spec: str, host: str, port: int | None) -> int:
    """Learn Raft or Paxos as a game: you are the network.

    Short levels in the browser, ten for Raft and six for Paxos, show why each rule is needed.
    """
    with _needing_the_extra():  # before the spec is read, which takes seconds
        importlib.import_module("uvicorn")
    protocol = find_protocol(spec)()
    return _serve(protocol, host, port, f"/{protocol.ir.name}/play/1")


@contextmanager
def _needing_the_extra() -> Iterator[None]:
    try:
        yield
    except ModuleNotFoundError as error:
        raise IonianError(
            f"the explorer needs {error.name}: {install_command('explorer')}"
        ) from None


def _serve(
    protocol: Protocol, host: str, port: int | None, page: str, file: BinaryIO | None = None
) -> int:
    """Serve the pages until Ctrl-C, and print the URL of the first."""
    with _needing_the_extra():
        from ionian.explorer import files, server  # noqa: PLC0415  # an extra
    site = server.Site(protocol)
    if file is not None:
        with live_line(console(stderr=True), f"opening {file.name}"):
            page = site.open(file.name, file.read(files.LARGEST_FILE + 1))
    listening = server.listen(host, (port,) if port else (_PORT, 0))
    name = f"[{host}]" if ":" in host else host
    click.echo(
        f"{file.name if file else protocol.ir.name} is at "
        f"http://{name}:{listening.getsockname()[1]}{page} (Ctrl-C ends it)"
    )
    server.serve(server.application(site, host), listening)
    return 0
