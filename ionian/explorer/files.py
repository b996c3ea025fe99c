"""Files: counterexamples, traces of implementations, refinement runs and histories are opened.

The run of a page is saved as ITF or HTML.
"""

from __future__ import annotations

import json
import re
import tempfile
import zlib
from dataclasses import replace
from pathlib import Path
from typing import Any, TypeAlias

from ionian.explorer.address import MAX_STEPS, Address, read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.recorded import LISTED, RecordedBehaviours
from ionian.explorer.view import broken_by_loop, truths_at
from ionian.model_check.histories import MODELS, Result, check_history, read_history
from ionian.model_check.shared.inputs.detection import Format, detect
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.shared.inputs.input_lines import at_its_place
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.trace import Origin, spec_reference
from ionian.model_check.traces.validate import check_trace
from ionian.platforms.shell import joined, quoted
from ionian.protocols import read_quorums
from ionian.report.counterexamples.page import write_page, write_recording
from ionian.report.counterexamples.recording import SHOWN_STEPS, Recording
from ionian.report.implementations.traces import recording_of
from ionian.spec.language import IonianError
from ionian.spec.paxos import Paxos
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from ionian.spec.raft_family.any_raft import AnyRaft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft

LARGEST_FILE = 1 << 26
"""The maximum size in bytes of an opened file, after decompression."""
TOO_LARGE = (
    f"the file is larger than {LARGEST_FILE >> 20} MiB; for a longer trace, use: "
    "ionian trace validate FILE --html run.html"
)
_SECONDS_FOR_A_HISTORY = 60
_MAX_SLOTS = 1 << 16
_RECORDED = {
    spec_reference(spec): spec for spec in (AnyRaft, DeployedRaft, EtcdRaft, Paxos, MultiPaxos)
}
"""The specs that implementations are compared with.
A file can name no other, so it cannot make the server load code.
"""

Opened: TypeAlias = RecordedBehaviours | Result


def open_file(behaviours: Behaviours, name: str, data: bytes) -> Address | Opened:
    """What a file holds: a run of the protocol, a run of an implementation, or a history.

    Its contents decide. Raises IonianError for any other file.
    """
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder, "file")
        try:
            copy.write_bytes(_decompressed(data))
            with at_its_place(copy):
                return _opened(behaviours, copy, InputFile(copy).text())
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


def _opened(behaviours: Behaviours, file: Path, text: str) -> Address | Opened:
    is_result = re.match(r'\s*\{\s*"(spec|implementation|version)"\s*:\s*"', text)
    form = None if is_result else detect(InputFile(file))
    if form is not None and form.is_history:
        of_kv = r'(?i)(:(f|invoke)\s+:|"(operation|f)\\*"\s*:\s*\\*":?)(get|put|append)\b'
        model = MODELS["kv" if re.search(of_kv, text) else "register"]
        history = read_history(file, None, model)
        return check_history(history, model, _SECONDS_FOR_A_HISTORY, existing_data=None)
    if form in (Format.TRACE, Format.ETCD) or re.match(r'\s*\{"(format|event)"', text):
        return RecordedBehaviours(recording_of(check_trace(file, most_steps=SHOWN_STEPS)))
    match data := _as_itf(text):
        case {"#meta": {"recording": about, **others}}:
            return RecordedBehaviours(
                _recording(itf.parse(json.dumps({**data, "#meta": others})), about)
            )
        case _:
            return _run(behaviours, itf.parse(json.dumps(data)))


def _recording(document: itf.Document, about: Any) -> Recording:
    """The run of an implementation, as a file has it."""
    origin, sizes = document.origin, document.origin.scope.sizes
    if origin.spec not in _RECORDED:
        raise IonianError(
            f"the spec of a recorded run must be one of {', '.join(_RECORDED)}; got {origin.spec}"
        )
    spec = _RECORDED[origin.spec]
    if max(sizes.get("node", 0), sizes.get("acceptor", 0)) > LISTED or (
        spec is MultiPaxos and sizes.get("slot", 0) > _MAX_SLOTS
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


def _run(behaviours: Behaviours, document: itf.Document) -> Address:
    """The address of a run of this protocol. Each step is taken again."""
    usual, origin = behaviours.usual, document.origin
    own = Origin.of(usual).spec
    if origin.spec != own:
        raise IonianError(
            f"the file has a run of {origin.spec}, and this server shows {own}; start another one: "
            f"ionian explore {quoted(origin.spec)}"
        )
    off = {name: 0 for name, _ in usual.ir.switches if name in usual.scope.sizes}
    root = read_address(
        usual,
        {name: str(size) for name, size in (off | dict(origin.scope.sizes)).items()},
        list(origin.without),
    )
    if origin.quorums != Origin.of(behaviours.protocol(root)).quorums:
        raise IonianError(
            "the run has other quorums than this server; start another one: "
            f"ionian explore {joined(origin.arguments())}"
        )
    if len(document.states) > MAX_STEPS + 1:
        raise IonianError(
            f"the run has more than {MAX_STEPS:,} steps; see it with: "
            "ionian replay FILE --html run.html"
        )
    trace = itf.read(document, behaviours.protocol(root))
    found = behaviours.address_of(root, trace.initial, (step for step, _ in trace.steps))
    if found.at < len(trace.steps):
        raise IonianError(
            f"step {found.at + 1} of the file, {trace.steps[found.at][0]}, is not possible in {own}"
        )
    if behaviours.trace(found).states != trace.states:
        raise IonianError(
            f"the states of the file do not follow from its steps in {own}; "
            "`ionian replay FILE` shows where"
        )
    return replace(found, loop=trace.loop)


def _as_itf(text: str) -> Any:
    """The document in a file.

    The result of a command (`--json`) is brought into the form of ITF.
    """
    try:
        data = json.loads(text)
    except (ValueError, RecursionError):
        raise IonianError(
            "the file is not JSON; open a trace, a history, or a file that `--itf` or `--json` "
            "has written"
        ) from None
    if not isinstance(data, dict) or "#meta" in data:
        return data
    # `ionian break` has a result for each rule.
    rules = data["rules"] if isinstance(data.get("rules"), list) else []
    result = next((rule for rule in rules if isinstance(rule, dict) and rule.get("trace")), data)
    steps = result.get("trace")
    if not isinstance(steps, list) or not all(
        isinstance(step, dict) and isinstance(step.get("state"), dict) for step in steps
    ):
        raise IonianError(
            "the file has no counterexample"
            + "; write the run with `ionian refine impl --itf FILE`" * ("implementation" in data)
        )
    without = [result["rule"]] if "rule" in result else data.get("without", [])
    scope = result.get("trace_scope") or result.get("scope")
    header = {
        "spec": data.get("spec"),
        "scope": scope,
        "without": without,
        "quorums": data.get("quorums", {}),
        "property": result.get("property") or "",
    }
    states = [
        {
            **step["state"],
            "#meta": {"action": step.get("action"), "arguments": step.get("arguments")},
        }
        for step in steps
    ]
    return {
        "#meta": {"ionian": header},
        "states": states,
        "loop": next(
            (before for before, step in enumerate(steps[1:]) if step.get("repeats")), None
        ),
    }


def save_run(behaviours: Behaviours, address: Address, kind: str) -> str:
    """The run up to the state of a page, as `itf.json` or as `html`.

    If it ends with a violation, the file names the property.
    """
    protocol, trace = behaviours.protocol(address), behaviours.trace(address).until(address.at)
    if isinstance(behaviours, RecordedBehaviours):
        run = behaviours.recording
        if replace(address, show="") != behaviours.end:
            events = run.events[: min(address.recorded, address.at)]
            run = Recording(
                "SAVED",
                f"{len(events)} recorded steps, then {address.at - len(events)} steps of the spec",
                trace,
                events,
                run.names,
            )
        return write_recording(run) if kind == "html" else run.to_itf()
    broken = next(
        (truth.explanation.property for truth in truths_at(protocol, trace) if truth.explanation),
        "",
    )
    trace = replace(trace, loop=address.loop if address.at == address.length else None)
    trace = replace(trace, violates=broken or broken_by_loop(protocol, trace))
    return write_page(protocol, trace) if kind == "html" else itf.write(trace)
