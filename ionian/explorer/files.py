"""Files: counterexamples, traces of implementations, refinement runs and histories are opened.

The run of a page is saved as ITF or HTML.
"""

import json
import re
import tempfile
import zlib
from dataclasses import replace
from pathlib import Path
from typing import Any

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.levels import Level
from ionian.explorer.recorded import LISTED, RecordedBehaviours
from ionian.explorer.stored_runs import Runs, read_runs
from ionian.explorer.uploads import Keys
from ionian.language.unedited import is_unedited
from ionian.model_check.histories import MODELS, Result, check_history, read_history
from ionian.model_check.recovery.result import STUCK, Finding, RecoveryResult
from ionian.model_check.run_check import RunChecker
from ionian.model_check.shared.inputs.detection import Format, detect
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.shared.inputs.input_lines import at_its_place
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import counted
from ionian.model_check.traces.validate import check_trace
from ionian.protocols import read_quorums
from ionian.report.counterexamples.page import write_page, write_recording
from ionian.report.counterexamples.recording import SHOWN_STEPS, Recording
from ionian.report.implementations.traces import recording_of
from ionian.spec.language import IonianError

LARGEST_FILE = 1 << 26
"""The maximum size in bytes of an opened file, after decompression."""
TOO_LARGE = (
    f"the file is larger than {LARGEST_FILE >> 20} MiB; for a longer trace, use: "
    "ionian trace validate FILE --html run.html"
)
_SECONDS_FOR_A_HISTORY = 60
_MAX_SLOTS = 1 << 16
_RECORDED = ("any-raft", "deployed-raft", "etcd-raft", "paxos", "multi-paxos")
"""The specs that implementations are compared with.

A file can name no other, so it cannot make the server load a user's code. They are loaded on
demand, because reading them all would delay each reload after an edit by seconds.
"""

type Opened = RecordedBehaviours | Result | Runs


def is_small_enough(content_length: str) -> bool:
    """Whether the header of a request announces a body that may be read."""
    return content_length.isdecimal() and int(content_length) <= LARGEST_FILE


def open_file(
    behaviours: Behaviours, name: str, data: bytes, keys: Keys | None = None
) -> Address | Opened:
    """What a file holds: a run of the protocol, a run of an implementation, or a history.

    Its contents decide. `keys` are for a history. Raises IonianError for any other file.
    """
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder, "file")
        try:
            copy.write_bytes(_decompressed(data))
            with at_its_place(copy):
                return _opened(behaviours, copy, InputFile(copy).text(), keys or Keys())
        except IonianError as error:
            raise IonianError(
                str(error).replace(str(copy), name)
                if str(copy) in str(error)
                else f"{name}: {error}"
            ) from None


def _decompressed(data: bytes) -> bytes:
    parts, size = bytearray(), len(data)
    try:
        while data.startswith(b"\x1f\x8b") and len(parts) <= LARGEST_FILE:
            archive = zlib.decompressobj(wbits=31)
            parts += archive.decompress(data, LARGEST_FILE + 1)
            if not archive.eof and len(parts) <= LARGEST_FILE:
                raise IonianError(
                    "the compressed file ends too early; "
                    "copy it again, or unpack it with `gzip -dc` to check what is there"
                )
            data = archive.unused_data
    except zlib.error:
        raise IonianError("cannot be decompressed: the file is damaged") from None
    if max(size, len(parts)) > LARGEST_FILE:
        raise IonianError(TOO_LARGE)
    return bytes(parts or data)


def _opened(behaviours: Behaviours, file: Path, text: str, keys: Keys) -> Address | Opened:
    if re.match(r"(?i)\s*<(!doctype\s+html|html)", text):
        raise IonianError(
            "the file is an HTML page; open it directly in your browser. "
            "To continue a run here, save it as ITF, or write it with `--itf`"
        )
    is_result = re.match(r'\s*\{\s*"(spec|implementation|version)"\s*:\s*"', text)
    form = None if is_result else detect(InputFile(file))
    if form is not None and form.is_history:
        of_kv = r'(?i)(:(f|invoke)\s+:|"(operation|f)\\*"\s*:\s*\\*":?)(get|put|append)\b'
        model = MODELS["kv" if re.search(of_kv, text) else "register"]
        history = read_history(file, None, model, key_field=keys.field, missing_key=keys.missing)
        return check_history(history, model, _SECONDS_FOR_A_HISTORY, existing_data=None)
    if form in (Format.TRACE, Format.ETCD) or re.match(r'\s*\{"(format|event)"', text):
        return RecordedBehaviours(recording_of(check_trace(file, most_steps=SHOWN_STEPS)))
    try:
        data = json.loads(text)
    except (ValueError, RecursionError) as error:
        is_located = isinstance(error, json.JSONDecodeError) and error.pos > 0
        place = f" ({error})" if is_located else ""
        raise IonianError(
            f"the file is not JSON{place}; open a trace, a history, or a file that `--itf` or "
            "`--json` has written"
        ) from None
    match data:
        case {"#meta": {"recording": about, **others}}:
            return RecordedBehaviours(
                _recording(itf.parse(json.dumps({**data, "#meta": others})), about)
            )
        case _:
            return read_runs(behaviours, data)


def _recording(document: itf.Document, about: Any) -> Recording:
    """The run of an implementation, as a file has it."""
    origin, sizes = document.origin, document.origin.scope.sizes
    if origin.spec not in _RECORDED:
        raise IonianError(
            f"the spec of a recorded run must be one of {', '.join(_RECORDED)}; got {origin.spec}"
        )
    spec = find_protocol(origin.spec)
    if max(sizes.get("node", 0), sizes.get("acceptor", 0)) > LISTED or (
        origin.spec == "multi-paxos" and sizes.get("slot", 0) > _MAX_SLOTS
    ):
        raise IonianError(
            f"the run is too large; a page shows up to {LISTED} nodes and {_MAX_SLOTS:,} slots"
        )
    protocol = spec(
        origin.scope,
        quorums=read_quorums(
            spec, [f"{sort}={text}" for sort, text in origin.quorums], spec(origin.scope).scope
        ),
    )
    return Recording.from_itf(itf.read(document, protocol), about)


def save_run(
    behaviours: Behaviours, address: Address, kind: str, level: Level | None = None
) -> str:
    """The whole run of a page, as `itf.json` or as `html`. Both name a property that it breaks."""
    protocol = behaviours.protocol(address)
    trace = behaviours.trace(address)
    if isinstance(behaviours, RecordedBehaviours):
        run = behaviours.recording
        if address.path or address.recorded != behaviours.end.recorded:
            events = run.events[: address.recorded]
            own = address.length - len(events)
            first = counted(len(events), "recorded step")
            subject = f"{first}, then {counted(own, 'step')} of the spec"
            run = Recording("SAVED", subject, trace, events, run.names)
        return write_recording(run) if kind == "html" else run.to_itf()
    trace = replace(trace, violates=_broken_property(behaviours.checker(address), trace, level))
    if not trace.violates and (steps := _steps_until_stuck(behaviours, address)) is not None:
        trace = replace(trace.until(steps), violates=STUCK)
    return write_page(protocol, trace) if kind == "html" else itf.write(trace)


def _steps_until_stuck(behaviours: Behaviours, address: Address) -> int | None:
    """How many steps of a run end stuck: if possible, all. None if the run is not stuck.

    A file has no place for the faults but its end. After further steps, that may be too late.
    """
    protocol = behaviours.protocol(address)
    is_known = isinstance(behaviours.stuck(address), RecoveryResult)
    # As in `ionian check`, other rules or quorums may well leave a cluster stuck.
    is_changed = bool(protocol.without or protocol.quorum_systems)
    if not is_known and (is_changed or is_unedited(protocol.ir.place.file)):
        return None
    at_end = behaviours.stuck(replace(address, stuck_after=address.length))
    if isinstance(at_end, RecoveryResult) and (is_known or at_end.finding is Finding.NEVER):
        return address.length if address.loop is None else None
    return address.stuck_after if is_known else None


def _broken_property(checker: RunChecker, trace: Trace, level: Level | None) -> str:
    """The property that the page of a run names first. Empty if it breaks none."""
    safety = [found.property for found in checker.safety_violations(trace)]
    if level is not None and level.breaks in safety:
        return level.breaks
    broken = safety or [found.property for found in checker.liveness_violations(trace)]
    if broken:
        return broken[0]
    return DEADLOCK if checker.violation(trace, DEADLOCK) else ""
