"""A fast path for lines that are exactly as the library and a JSON logger write them.

Nearly all lines of a trace have this form. The general reader takes several times as long. It gets
all other lines, and reports every error.
"""

import re

from ionian.model_check.traces.etcd.lines import (
    ROLES,
    WITH_MESSAGE,
    WITHOUT_MESSAGE,
    Event,
    WireMessage,
)

_NUMBER = "0|[1-9][0-9]{0,17}"
_NODE = "[1-9][0-9]{0,19}"
_NODES = rf'\[(?:"{_NODE}"(?:,"{_NODE}")*)?\]'
_PREFIX = r"[\t !#-z]*+\{"
_VALUE = r'(?:"[ !#-\[\]-~]*+"|(?:0|[1-9][0-9]{0,19})(?:\.[0-9]++)?),'
"""The value of a logger's field: a plain string or a number."""
_FIELD = rf'("[A-Za-z_@]++":){_VALUE}'
_TAG = '"tag":"trace","event":'
_OUTER = re.compile(f"{_PREFIX}((?:{_FIELD})*?){_TAG}")
_EVENT = re.compile(
    rf'\{{"name":"([A-Za-z]++)","nid":"({_NODE})",'
    rf'"state":\{{"term":({_NUMBER}),"vote":"(0|{_NODE})","commit":({_NUMBER})\}},'
    rf'"role":"({"|".join(ROLES)})","log":({_NUMBER}),"conf":\[([^]]++\]),([^]]++\])\]'
    r'(?:,"msg":\{([^}]++)\})?'
    rf'(?:,"prop":\{{(?:"match":({_NUMBER}),"next":({_NUMBER})|"cc":\{{"newconf":([^]]++\])\}})\}})?'
    r"\}\}"
)
_MESSAGE = re.compile(
    rf'"type":"([A-Za-z]++)","term":({_NUMBER}),"from":"({_NODE})","to":"({_NODE})",'
    rf'"entries":({_NUMBER}),"logTerm":({_NUMBER}),"index":({_NUMBER}),"commit":({_NUMBER}),'
    rf'"vote":"(0|{_NODE})","reject":(true|false),"rejectHint":({_NUMBER})'
)
_BARE = frozenset(WITHOUT_MESSAGE) - {"ChangeConf", "ApplyConfChange"}


class _Voters(dict[str, tuple[int, ...]]):
    """The nodes in a list. Raises ValueError for any other text than an ascending list."""

    def __missing__(self, text: str) -> tuple[int, ...]:
        nodes = [*map(int, re.findall("[0-9]+", text))]
        if not re.fullmatch(_NODES, text) or nodes != sorted(set(nodes)):
            raise ValueError(text)
        return self.setdefault(text, tuple(nodes))


class _Messages(dict[str, WireMessage]):
    """The message with some fields. Raises ValueError unless they are the usual ones."""

    def __missing__(self, text: str) -> WireMessage:
        found = _MESSAGE.fullmatch(text)
        if found is None:
            raise ValueError(text)
        kind, *numbers, reject, hint = found.groups()
        term, source, target, entries, log_term, index, commit, vote = map(int, numbers)
        of_log = entries, log_term, index, commit
        message = WireMessage(
            kind, term, source, target, *of_log, vote, reject == "true", int(hint)
        )
        return self.setdefault(text, message)


class FastDecoder:
    """The quick reader of one file."""

    def __init__(self) -> None:
        self._logger: re.Pattern[str] | None = None
        """The logger's fields in the first line. The general reader checks and notes them."""
        self._messages = _Messages()
        self._voters = _Voters()

    def event(self, line: int, text: str) -> Event | None:
        """The event of a line; None if the general reader must decide."""
        if self._logger is None:
            if outer := _OUTER.match(text):
                fields = "".join(name + _VALUE for name in re.findall(_FIELD, outer[1]))
                self._logger = re.compile(_PREFIX + fields + _TAG)
            return None
        outer = self._logger.match(text)
        found = outer and _EVENT.fullmatch(text, outer.end())
        try:
            return self._event(line, *found.groups()) if found else None
        except ValueError:
            return None

    def _event(self, line: int, name: str, *fields: str) -> Event | None:
        node, term, vote, commit, role, log, incoming, outgoing, said, match, following, new = (
            fields
        )
        message, own, voters = None, None, self._voters
        if said:
            message = self._messages[said]
            if message.type not in WITH_MESSAGE.get(name, ()) or new:
                return None
            if match and message.type == "MsgApp" and name.startswith("Send"):
                own = int(match), int(following)
        elif not (name == "ApplyConfChange" if new else name in _BARE):
            return None
        state = int(node), int(term), int(vote), int(commit), role, int(log)
        conf = voters[incoming], voters[outgoing]
        return Event(line, name, *state, conf, message, (), voters[new] if new else (), own)
