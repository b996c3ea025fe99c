"""`ionian explore SPEC` and `ionian play SPEC`: a protocol in the browser, step by step."""

import importlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any, BinaryIO

import click

from ionian.cli.shared.command_kinds import SpecCommand
from ionian.cli.shared.option_groups import GroupedCommand
from ionian.explorer.uploads import Keys, Upload
from ionian.platforms.extras import install_command
from ionian.platforms.progress import live_line
from ionian.protocols import build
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


class _ReloadingCommand(SpecCommand):
    """Its function also gets `load`, which builds the protocol again after an edit of the spec."""

    def invoke(self, ctx: click.Context) -> Any:
        """Run the command."""
        given = ctx.params
        sizes = {
            name.removeprefix("scope_"): size
            for name, size in given.items()
            if name.startswith("scope_") and size is not None
        }
        given["load"] = partial(
            build, given["spec"], sizes, given["without"], given["quorum_texts"]
        )
        return super().invoke(ctx)


@click.command(cls=_ReloadingCommand)
@click.option(
    "--open",
    "file",
    type=click.File("rb"),
    metavar="FILE",
    help="Open a counterexample, a trace or a history.",
)
@click.option(
    "--key",
    "key_field",
    metavar="FIELD",
    help="For a history: the field that identifies the object.",
)
@click.option(
    "--missing-key",
    metavar="KEY",
    help="For a history: the key of operations that lack one.",
)
@host_option
@port_option
def explore(
    *,
    protocol: Protocol,
    load: Callable[[], Protocol],
    file: BinaryIO | None,
    key_field: str | None,
    missing_key: str | None,
    host: str,
    port: int | None,
) -> int:
    """Explore a protocol in the browser, step by step.

    You decide which node acts next and which message arrives. Each page says what is possible and
    what is not, and why. Every state has its own URL. After an edit of the spec, reload the page.
    """
    if file is None and (key_field, missing_key) != (None, None):
        option = "--missing-key" if key_field is None else "--key"
        raise IonianError(f"{option}: there is no history to read; name one with --open")
    return _serve(protocol, load, host, port, "/", file, Keys(key_field, missing_key))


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
    load = partial(build, spec, {}, (), ())
    protocol = load()
    return _serve(protocol, load, host, port, f"/{protocol.ir.name}/play/1")


@contextmanager
def _needing_the_extra() -> Iterator[None]:
    try:
        yield
    except ModuleNotFoundError as error:
        raise IonianError(
            f"the explorer needs {error.name}: {install_command('explorer')}"
        ) from None


def _serve(
    protocol: Protocol,
    load: Callable[[], Protocol],
    host: str,
    port: int | None,
    page: str,
    file: BinaryIO | None = None,
    keys: Keys | None = None,
) -> int:
    """Serve the pages until Ctrl-C, and print the URL of the first."""
    with _needing_the_extra():
        from ionian.explorer import files, server, site  # noqa: PLC0415  # an extra
    pages = site.Site(protocol)
    if file is not None:
        with live_line(console(stderr=True), f"opening {file.name}"):
            data = file.read(files.LARGEST_FILE + 1)
            page = pages.open(Upload(file.name, data, keys or Keys(), is_pinned=True))
    listening = server.listen(host, (port,) if port else (_PORT, 0))
    name = f"[{host}]" if ":" in host else host
    click.echo(
        f"{file.name if file else protocol.ir.name} is at "
        f"http://{name}:{listening.getsockname()[1]}{page} (Ctrl-C ends it)"
    )
    server.serve(server.Explorer(pages, load, host), listening)
    return 0
