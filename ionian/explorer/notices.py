"""What a page says about a run that it cannot show as the address has it."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from urllib.parse import parse_qsl

from ionian.explorer.address import Address, read_address
from ionian.explorer.behaviours import Behaviours, NotStuck
from ionian.explorer.refusals import reasons_against
from ionian.explorer.wording import caption_of
from ionian.language.unedited import is_unedited
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.wording import counted
from ionian.report.counterexamples.guard_sentences import Reason
from ionian.spec.language import IonianError, NotEnabled


@dataclass(frozen=True)
class Notice:
    """Some sentences, and for a step that is refused, the reasons."""

    text: str
    reasons: tuple[Reason, ...] = ()


def notices(behaviours: Behaviours, given: Address, address: Address) -> Iterator[Notice]:
    """How `address`, which fits the spec, differs from the `given` one, or may differ."""
    if address.left_out:
        yield _left_out(behaviours, address)
    elif given.loop is not None and address.loop is None:
        problem = behaviours.why_no_loop(replace(address, loop=given.loop, unfair=given.unfair))
        yield Notice(f"The saved run never ends. But now {problem.replace('`', '')}.")
    verdict = behaviours.stuck(replace(address, stuck_after=given.stuck_after))
    if isinstance(verdict, NotStuck):
        claim = f"This run was stuck after step {given.stuck_after}."
        yield Notice(f"{claim} But now {verdict.reason.replace('`', '')}.")
    is_shipped = is_unedited(behaviours.usual.ir.place.file)
    if not is_shipped and not all(move.tag for move in given.path):
        yield Notice(
            "This link names its steps only by their positions, as earlier releases did. "
            "If the spec has changed since, these may be other steps."
        )


def _left_out(behaviours: Behaviours, address: Address) -> Notice:
    protocol = behaviours.protocol(address)
    state = behaviours.trace(address).states[-1]
    tried = behaviours.tried(protocol, state, address.left_out[0])
    caption = _as_taken(behaviours, address) or (str(tried.step) if tried else "")
    step = f"Step {address.length + 1}" + (f", “{caption}”," if caption else " of this link")
    if address.taken_with:
        problem = "is not possible with these settings"
    else:
        problem = f"does not fit the present version of {protocol.ir.name}"
    count = counted(len(address.left_out), "step")
    text = f"{step} {problem}. The run ends before it, and lacks {count} until you undo the change."
    if tried is not None and isinstance(tried.outcome, NotEnabled):
        return Notice(text, reasons_against(Columns(protocol), state, tried.step))
    return Notice(text)


def _as_taken(behaviours: Behaviours, address: Address) -> str:
    """The caption of the first step that is left out. With other settings, it may not exist."""
    if not address.taken_with:
        return ""
    fields = parse_qsl(address.taken_with)
    without = [value for name, value in fields if name == "without"]
    with suppress(IonianError):
        settings = read_address(behaviours.usual, dict(fields), without)
        earlier = replace(settings, path=(*address.path, address.left_out[0]))
        return captions(behaviours.trace(earlier))[-1]
    return ""


def captions(run: Trace) -> list[str]:
    """The steps of a run in words. A caption may be the error that a page reports."""
    assert run.origin.protocol is not None, "CPython has taken the run"
    columns = Columns(run.origin.protocol)
    found = []
    for before, (step, after) in zip(run.states, run.steps, strict=False):
        try:
            found.append(caption_of(columns, step, before, after))
        except IonianError:
            found.append(str(step))
    return found
