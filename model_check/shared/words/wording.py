"""Numbers, counts, lists and durations in a readable form."""

from collections.abc import Iterable, Sequence


def number(count: int) -> str:
    """A count with separators between thousands."""
    return f"{count:,}"


def counted(count: int, noun: str, plural: str = "") -> str:
    """A number with its noun: `1 seed`, `20 seeds`, `3 entries`."""
    return f"{number(count)} {noun if count == 1 else plural or f'{noun}s'}"


def listed(items: Iterable[str]) -> str:
    """Items in a row: `a`, `a and b`, `a, b and c`."""
    *first, last = [*items] or [""]
    return f"{', '.join(first)} and {last}" if first else last


def abridged(items: Sequence[str], most: int) -> Sequence[str]:
    """The first items, then the number of the others: `3 more`."""
    return items if len(items) <= most else [*items[:most], f"{len(items) - most} more"]


def duration(seconds: float) -> str:
    """A duration, rounded to a useful number of digits."""
    return f"{seconds:.2f} s" if seconds < 10 else f"{seconds:.0f} s"


def in_bytes(count: int) -> str:
    """An amount of memory in a suitable unit."""
    size = float(count)
    for unit in ("B", "KB", "MB"):
        if size < 1000:
            return f"{size:.0f} {unit}"
        size /= 1000
    return f"{size:.1f} GB"


def summary_of(doc: str) -> str:
    """The first paragraph of a docstring, on one line."""
    return " ".join(doc.partition("\n\n")[0].split())
