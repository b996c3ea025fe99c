"""The process of a member: its logs, its signals and its event loop."""

import asyncio
import gc
import logging
import re
import signal
import sys
from collections.abc import Callable
from typing import Any

import uvloop

from ionian.service.etcd.ports.listening import StartError
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.services.task_helpers import race
from ionian.service.etcd.start.flags import Config
from ionian.service.etcd.start.server import serve
from ionian.service.replica.errors import ReplicaError, described

_ID = re.compile(r"\b\d{13,19}\b")
_WORDS = {
    "join=True": "--initial-cluster-state existing",
    "needs add_member": "needs `etcdctl member add`",
    "by one with a new id and an empty folder": "with `etcdctl member remove` and `member add`",
    "new cluster from a backup": "new cluster with --restore",
    "from_backup, not join": "--restore, not --initial-cluster-state existing",
    "from_backup": "--restore",
    "name a new folder": "name a new --data-dir",
    'on_difference="report"': "--on-difference report",
    "call snapshot()": "run `etcdctl defrag`",
    "apply raised this at index": "it happened at the log's entry",
    "fix apply or add memory, and start the node again": "add memory, and start the member again",
    "Only if no node has": "Only if no member has",
}
_SKIP = re.compile(r'skip=\["(.*?)"\]')


def reworded(text: str) -> str:
    """Reword a replica's message for etcd operators, with ids as etcdctl shows them."""
    for ours, theirs in _WORDS.items():
        text = text.replace(ours, theirs)
    text = _SKIP.sub(r"--skip \1 at every member, until `etcdctl defrag --cluster` has run", text)
    return _ID.sub(lambda found: f"{int(found[0]):x}", text)


class _Formatter(logging.Formatter):
    def formatMessage(self, record: logging.LogRecord) -> str:  # noqa: N802  # logging's name
        record.message = reworded(re.sub(r"^node \d+: ", "", record.message))
        return super().formatMessage(record)

    def formatException(self, ei: Any) -> str:  # noqa: N802  # logging's name
        return reworded(super().formatException(ei))


def run(
    config: Config, on_ready: Callable[[], object], level: int, lifeline: int | None = None
) -> None:
    """Serve until Ctrl-C or SIGTERM, or until the file `lifeline` can be read.

    Raises:
        StartError: The member cannot start, or its replica has stopped.
    """
    handler = logging.StreamHandler()
    handler.setFormatter(
        _Formatter("%(asctime)s %(member)s: %(message)s", defaults={"member": config.name})
    )
    logging.basicConfig(handlers=[handler])
    logging.getLogger("ionian").setLevel(level)
    # While a thread works on the store, the event loop waits this long after each system call.
    sys.setswitchinterval(0.001)
    # Calls leave few cycles. By default, each batch of them would be searched while it waits.
    gc.set_threshold(20_000)
    try:
        uvloop.run(_until_stopped(config, on_ready, lifeline))
    except (ReplicaError, MemoryError) as error:
        raise StartError(reworded(described(error))) from None


async def _until_stopped(
    config: Config, on_ready: Callable[[], object], lifeline: int | None
) -> None:
    loop = asyncio.get_running_loop()
    stop = asyncio.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        if signal.getsignal(number) is not signal.SIG_IGN:
            loop.add_signal_handler(number, stop.set)

    def orphaned(descriptor: int) -> None:
        loop.remove_reader(descriptor)
        stop.set()

    if lifeline is not None:
        loop.add_reader(lifeline, orphaned, lifeline)

    def ready(_: Member) -> None:
        gc.freeze()  # a full collection need not look at the modules, or at a restored store
        on_ready()

    await race(serve(config, ready), stop.wait())
