"""Reads the cases in the `.txt` files of this folder, and follows their advice.

    $ run paxos --model kv            What a user types, without `ionian`.
      given: edit a.py OLD NEW        A method of `User`, with its arguments. It is called first.
      before: run paxos --history h   An earlier command.
      says: leave --model out         A quotation of the source, with `*` for variable parts.
      says: [check.py] next: *        The same, with the file if the words are not unique.
      says also: to do:               Printed words that the search of the source does not find.
      then: drop --model              How the user follows the advice; see `_next_command`.
      status: 1                       Of that second command. The default is 0.
      shows: ^HOLDS                   A pattern that only the second report has.
      lacks: [0-9]+ runs              A pattern whose match in the first report is gone.
      cheap: yes                      It takes a fraction of a second, so it is no `long` test.

    ! The reason why no case follows these messages.
      says: ...

Each `then` is a case for the `says` lines before it. Without `shows` and `lacks`, the advice
itself must be gone. `{0}` is the first variable part of the advice; `User.values` has other names.
"""

import re
import shlex
from dataclasses import dataclass, field, replace
from pathlib import Path

from tests.ionian.cli.advice.messages import OPTION

_END = r"(?= \(see `|$)"
_PRINTED = re.compile(r"\bionian (.*?)(?:, for | \(|  |[`;]|$)", re.MULTILINE)
"""A command, without the remark after it."""


@dataclass(frozen=True)
class Quotation:
    words: str
    file: str = ""
    is_in_source: bool = True

    def find(self, report):
        parts = re.split(r"\*+", self.words)
        literal = [re.escape(part).replace(r"\ ", r"\s+") for part in parts]
        return re.search("(.*?)".join(literal) + _END * (not parts[-1]), report, re.MULTILINE)


@dataclass
class Case:
    command: str
    given: list[str] = field(default_factory=list)
    says: list[Quotation] = field(default_factory=list)
    then: str = ""
    status: str = "0"
    shows: str = ""
    lacks: str = ""
    cheap: str = ""

    def __str__(self):
        return f"{self.command} -> {self.says[0].words[:40]} -> {self.then}"


def read(text):
    """The cases of a table, and the quotations that it excuses."""
    cases, excused = [], []
    for block in re.split(r"^(?=[$!])", re.sub(r"\\\n +", "", text), flags=re.MULTILINE)[1:]:
        head, *lines = (line for line in block.splitlines() if line and line[0] != "#")
        entries = [line.strip().split(": ", 1) for line in lines]
        if head.startswith("!"):
            excused += [_quotation(key, value) for key, value in entries]
        else:
            cases += _cases(head.removeprefix("$ "), entries)
    return cases, excused


def _cases(command, entries):
    found, given, says = [], [], []
    for key, value in entries:
        if key in ("given", "before"):
            given.append(value if key == "given" else f"has_run {shlex.quote(value)}")
        elif key in ("says", "says also"):
            is_new = found and found[-1].says is says
            says = [*([] if is_new else says), _quotation(key, value)]
        elif key == "then":
            found.append(Case(command, given, says, value))
        else:
            found[-1] = replace(found[-1], **{key: value})
    assert found[-1].says is says, f"nothing follows the last advice of `{command}`"
    return found


def _quotation(key, value):
    file, words = re.fullmatch(r"(?:\[(\w+\.py)\] )?(.*)", value).groups("")
    return Quotation(words, file, is_in_source=key == "says")


CASES, EXCUSED = read(
    "".join(file.read_text("utf-8") for file in sorted(Path(__file__).parent.glob("*.txt")))
)


def follow(case, user):
    """Provoke the advice, follow it, and check the promise."""
    for call in case.given:
        user.call(call)
    command = case.command.format(**user.values)
    status, report = user.ionian(command)
    found = [quotation.find(report) for quotation in case.says]
    assert all(found), report
    command = _next_command(command, case.then, found, user)
    status, followed = user.ionian(command)
    assert status == int(case.status), f"{report}\n$ {command}\n{followed}"
    if case.shows:
        assert not re.search(case.shows, report, re.MULTILINE), report
        assert re.search(case.shows, followed, re.MULTILINE), followed
    if case.lacks or not case.shows:
        before = re.search(case.lacks, report, re.MULTILINE) if case.lacks else found[0]
        assert before, report
        assert before[0] not in followed, followed


def _next_command(command, steps, found, user):
    """The command after some steps, which are separated by semicolons.

    printed          the command in the advice
    ionian WORDS     another command, which the advice names without its arguments
    add WORDS        options that the advice names; a later value overrides an earlier one
    drop OPTIONS     the same for leaving options out, with their values
    replace OLD NEW  a word, such as FILE
    plus WORDS       options that the advice does not name; most only make the test cheaper
    run              the command so far, as one of several
    do METHOD WORDS  something that is no command
    """
    words, advice = shlex.split(command), "\n".join(map(_whole_lines, found))
    for step in steps.format(*found[0].groups(), **user.values).split("; "):
        verb, *given = shlex.split(step)
        if verb in ("add", "drop"):
            assert set(OPTION.findall(step)) <= set(OPTION.findall(advice)), advice
        if verb == "printed":
            words = shlex.split(_PRINTED.search(found[0].string, found[0].start())[1])
        elif verb == "run":
            user.has_run(shlex.join(words))
        elif verb == "do":
            user.call(shlex.join(given))
        elif verb == "drop":
            words = _without(words, given)
        elif verb == "replace":
            words[words.index(given[0])] = given[1]
        else:
            words = {"add": words, "plus": words, "ionian": []}[verb] + given
    return shlex.join(words)


def _whole_lines(found):
    before, after = found.string[: found.start()], found.string[found.end() :]
    return before.rpartition("\n")[2] + found[0] + after.partition("\n")[0]


def _without(words, options):
    for option in options:
        at = words.index(option)
        has_value = words[at + 1 : at + 2] and not words[at + 1].startswith("--")
        words = [*words[:at], *words[at + 1 + bool(has_value) :]]
    return words
