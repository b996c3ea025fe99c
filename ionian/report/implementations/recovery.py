"""The comparison of recovery, in the report of `--against` and for a single `--load`."""

from collections.abc import Iterator

from rich.console import Console

from ionian.checks.refactors.recovery import Recovery
from ionian.checks.refactors.single_load import SingleLoad
from ionian.conformance.refactor_check.recovery.comparison import SEEDS_TO_CONFIRM
from ionian.conformance.refactor_check.recovery.figures import BYTES, MESSAGES, TIMES, Figures
from ionian.conformance.refactor_check.recovery.loads import Load
from ionian.model_check.shared.words.wording import counted, duration, in_bytes, number
from ionian.platforms.shell import quoted
from ionian.report.implementations.settings import set_options
from ionian.report.shared.printing import put, verdict_line

HOW_TO_ACCEPT = "if the slower recovery is intended, add --accept-slower"
_NAMES = {
    "pause": "pause of commits",
    "wait": "wait of a command",
    "lag": "lag of a follower",
    "sent": "bytes sent",
    "messages": "messages",
}
_THRESHOLD = (
    f"threshold: {TIMES.factor} times a time plus {TIMES.margin} s, "
    f"{BYTES.factor} times the bytes plus {BYTES.margin / 1e6:g} MB,",
    f"  or {MESSAGES.factor} times the messages plus {MESSAGES.margin:,}; "
    f"with each of {SEEDS_TO_CONFIRM} seeds",
)


class Command(str):
    """A line that the reader may copy, so it must not be cut."""

    __slots__ = ()


def recovery_lines(recovery: Recovery, most: int | None) -> Iterator[str]:
    """The finding, and then the details, with at most so many loads."""
    comparison = recovery.comparison
    finding = recovery.finding
    if comparison.worsenings:
        finding += ", which is accepted:" if recovery.is_accepted else "; the smallest found:"
    yield finding
    yield from _errors(recovery, most)
    for result in comparison.worsenings[:most]:
        yield "; ".join(
            f"{_NAMES[name]} {_shown(result.new, name)}, was {_shown(result.old, name)}"
            for name in result.worse
        )
        yield _command(recovery, result.load)
    if comparison.worsenings:
        yield from _THRESHOLD


def _errors(recovery: Recovery, most: int | None) -> Iterator[str]:
    comparison = recovery.comparison
    for error, loads in comparison.obstacles.most_common(most and 1):
        yield f"{recovery.revision} cannot run {counted(loads, 'load')}: {error}"
    if comparison.failing is not None:
        yield f"the new code raises {comparison.failing.error}"
        yield _command(recovery, comparison.failing.load)


def _command(recovery: Recovery, load: Load) -> Command:
    system = recovery.campaign.system
    name = system.name.replace("_", "-")
    options = set_options(system.fixed)
    revision = quoted(recovery.revision.name)
    return Command(f"  ionian refine impl {name}{options} --against {revision} --load {load}")


def _shown(figures: Figures, name: str) -> str:
    value = getattr(figures, name)
    if name == "sent":
        return in_bytes(round(value))
    return number(round(value)) if name == "messages" else duration(value)


def print_load(out: Console, check: SingleLoad) -> None:
    """Print the figures of one load, and the verdict."""
    recovery = check.recovery
    result = check.result
    place = recovery.campaign.system.place
    revision = recovery.revision
    if result is None:
        put(out, next(_errors(recovery, None)), 0)
    else:
        put(out, f"{f'median of {SEEDS_TO_CONFIRM} seeds':<20}{'old':>10}{'new':>10}", 0)
        for name, words in _NAMES.items():
            old = _shown(result.old, name)
            new = _shown(result.new, name)
            mark = "  clearly worse" if name in result.worse else ""
            put(out, f"{words:<20}{old:>10}{new:>10}{mark}", 0)
        for line in _THRESHOLD:
            put(out, line, 0)
    findings = [str(caveat) for caveat in recovery.caveats]
    findings.append(f"under this load, {place} is not clearly worse than {revision}")
    out.print(verdict_line(check.verdict, findings[0]))
    put(out, "not covered: other loads; whether the code matches the spec", 0)
    if result is not None and result.worse and not recovery.is_accepted:
        put(out, f"next: {HOW_TO_ACCEPT}", 0)
