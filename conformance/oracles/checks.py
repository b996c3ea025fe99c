"""The name and the kind of each check, which tell an unsafe change from one that only differs.

A check is declared beside the code that applies it, with `safety`, `liveness`, `promise` or
`time_bound`. Several declarations may share a name, if a script and a rule test the same thing.
"""

import sys
from collections.abc import Collection
from enum import StrEnum

from ionian.language.errors import shown_place

_LOGS = ("raft", "multi-paxos")
"""A check outside the folder of a protocol applies to these, unless it names others."""
_FOLDERS = {"raft": "raft", "multi_paxos": "multi-paxos", "paxos": "paxos"}
EVERY_PROTOCOL = (*_FOLDERS.values(), "your-raft")


class Kind(StrEnum):
    """What the failure of a check means."""

    SAFETY = "safety"
    """Something wrong has happened: against the spec, linearizability, the disk or the caller."""
    LIVENESS = "liveness"
    """Something never happens."""
    PROMISE = "promise"
    """A bound on time, messages or elections is exceeded, but the cluster is safe and not stuck."""


class Check(str):
    """A rule in one sentence, with its name and its kind.

    It is a string because programs compare it with `Reason.rule`, which may be any sentence.
    """

    name: str
    kind: Kind
    protocols: Collection[str]
    is_time_bound: bool = False
    """Whether a longer wait decides between this promise and a failure of liveness."""
    is_waived: bool = False
    """Whether its declaration turns it off for all runs."""
    _file: str
    _line: int

    @property
    def place(self) -> str:
        """The file and the line of its declaration."""
        return shown_place(self._file, self._line)

    def to_json(self) -> dict[str, object]:
        """The check as text."""
        return {"name": self.name, "kind": self.kind.value, "place": self.place, "rule": str(self)}


_declared: list[Check] = []


def checks_of(protocol: str) -> list[Check]:
    """The checks of a protocol whose runs have been imported."""
    return [check for check in _declared if protocol in check.protocols]


def safety(name: str, rule: str, *, of: Collection[str] = ()) -> Check:
    """Declare a check of safety. It cannot be waived."""
    return _declare(name, rule, Kind.SAFETY, of)


def liveness(name: str, rule: str, *, of: Collection[str] = ()) -> Check:
    """Declare a check of liveness. It cannot be waived."""
    return _declare(name, rule, Kind.LIVENESS, of)


def promise(name: str, rule: str, *, of: Collection[str] = (), waived: bool = False) -> Check:
    """Declare a promise. With `waived`, no run checks a promise of this name."""
    check = _declare(name, rule, Kind.PROMISE, of)
    check.is_waived = waived
    return check


def time_bound(name: str, rule: str, *, of: Collection[str] = (), waived: bool = False) -> Check:
    """Declare a promise that something happens in time. It must happen even if that is waived."""
    check = _declare(name, rule, Kind.PROMISE, of)
    check.is_waived, check.is_time_bound = waived, True
    return check


def _declare(name: str, rule: str, kind: Kind, protocols: Collection[str]) -> Check:
    declaration = sys._getframe(2)
    module = declaration.f_globals["__name__"].removeprefix("ionian.conformance.")
    own = _FOLDERS.get(module.partition(".")[0])
    check = Check(rule)
    check.name, check.kind = name, kind
    check.protocols = protocols or ((own,) if own else _LOGS)
    check._file, check._line = declaration.f_code.co_filename, declaration.f_lineno
    _declared.append(check)
    return check
