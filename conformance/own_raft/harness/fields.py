"""Finds the fields of Figure 2 in a user's messages and entries, whatever their classes are."""

import re
from collections.abc import Collection, Mapping
from functools import cache
from typing import Any

from ionian.conformance.own_raft.values import GUESS
from ionian.errors import IonianError
from ionian.model_check.traces.ionian.lines import MESSAGES

_KINDS = {
    "request_vote": "a RequestVote",
    "append_entries": "an AppendEntries",
    "vote_reply": "a reply to RequestVote",
    "append_reply": "a reply to AppendEntries",
}
ANSWERS = {"vote_granted": "vote_reply", "success": "append_reply"}
REPLY_TO = {"request_vote": "vote_reply", "append_entries": "append_reply"}
_FIX = (
    'Say what your fields mean, as in names = {{"yours": "{}"}}. '
    "For a message outside Figure 2, let `show` return None"
)


@cache
def _snake_case(name: object) -> str:
    return re.sub(r"(?<=[a-z])(?=[A-Z])", "_", str(name)).lower()


def fields_of(thing: Any, names: Mapping[str, str]) -> dict[str, Any]:
    """The fields of a dict or a record. `names` translates some, and `aB` is the same as `a_b`."""
    if not isinstance(thing, Mapping):
        own = getattr(thing, "_fields", None) or getattr(thing, "__dataclass_fields__", None)
        own = own or getattr(thing, "__dict__", None) or getattr(thing, "__slots__", ())
        thing = {name: getattr(thing, name) for name in own}
    return {names.get(name) or _snake_case(name): value for name, value in thing.items()}


def pairs_of(entries: Any, names: Mapping[str, str]) -> list[Any]:
    """Entries as pairs of term and command. Raises IonianError."""
    return [entry if type(entry) in (tuple, list) else _pair(entry, names) for entry in entries]


def _pair(entry: Any, names: Mapping[str, str]) -> tuple[object, object]:
    try:
        return entry.term, entry.command
    except AttributeError:
        found = fields_of(entry, names)
    for name in {"term", "command"} - found.keys():
        fix = f'say which field that is, as in names = {{"yours": "{name}"}}'
        raise IonianError(f"the entry {entry!r:.80} has no `{name}`; {fix}")
    return found["term"], found["command"]


def as_message(
    method: str,
    found: Mapping[str, Any],
    names: Mapping[str, str],
    possible_replies: Collection[str] = REPLY_TO.values(),
) -> dict[str, Any]:
    """A message of the kind whose fields it has. Raises IonianError.

    One class may serve for a RequestVote and its reply. Such a message is a request, unless it
    grants the vote, or its answer makes it one of the `possible_replies`.
    """
    kind = _kind_of(found)
    fits_request = all(found.get(name) is not None for name in MESSAGES["request_vote"])
    is_ambiguous = fits_request and kind in REPLY_TO.values() and not found.get("vote_granted")
    if is_ambiguous and kind not in possible_replies:
        kind = "request_vote"
    if kind is None:
        problem = f"the message of {method!r} has no field that tells its kind; {_has(found)}"
        raise IonianError(f"{problem}. {_FIX.format('success')}")
    if kind == "append_reply" and not found.get("success", True):
        found = {**found, "match_index": 0}
    message = _of_kind(kind, f"the message of {method!r}, taken for {_KINDS[kind]},", found)
    if kind == "append_entries":
        message["entries"] = pairs_of(message["entries"] or (), names)
    if is_ambiguous:
        message[GUESS] = (
            f"The message of {method!r} has the fields of a request and of a reply, "
            f"and was taken for {_KINDS[kind]}. "
            "If that is wrong, let `show` leave out the fields that do not apply"
        )
    return message


def _kind_of(found: Mapping[str, Any]) -> str | None:
    """A reply may repeat fields of a request, such as `last_log_index`, so its answer decides."""
    shares = {kind: len(MESSAGES[kind].keys() & found) / len(MESSAGES[kind]) for kind in _KINDS}
    if shares["append_entries"] == 1:
        return "append_entries"  # no reply repeats the entries
    replies = [kind for name, kind in ANSWERS.items() if found.get(name) is not None]
    best = max(replies or _KINDS, key=shares.__getitem__)
    return best if shares[best] else None


def as_reply(method: str, found: Mapping[str, Any], request: Mapping[str, Any]) -> dict[str, Any]:
    """The reply to a call. Raises IonianError."""
    what = f"the reply to {method!r}"
    if request["kind"] == "request_vote":
        granted = {"vote_granted": found["success"]} if "success" in found else {}
        return _of_kind("vote_reply", what, {**granted, **found})
    _demand(("term", "success"), what, found)
    # The reply of Figure 2 does not say what it acknowledges, because the caller knows.
    held = request["prev_log_index"] + len(request["entries"]) if found.get("success") else 0
    return _of_kind("append_reply", what, {**found, "match_index": held})


def _of_kind(kind: str, what: str, found: Mapping[str, Any]) -> dict[str, Any]:
    wanted = "term", *MESSAGES[kind]
    _demand(wanted, what, found)
    return {"kind": kind} | {name: found[name] for name in wanted}


def _demand(wanted: tuple[str, ...], what: str, found: Mapping[str, object]) -> None:
    if missing := [name for name in wanted if name not in found]:
        problem = f"{what} lacks {', '.join(missing)}; {_has(found)}"
        raise IonianError(f"{problem}. {_FIX.format(missing[0])}")


def _has(found: Mapping[str, object]) -> str:
    return f"it has {', '.join(found) or 'no fields'}"
