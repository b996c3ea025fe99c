"""Whatever damage a file has, its command gives a verdict or a message, never an internal error."""

import random
import re

import pytest

from ionian.cli.main import run
from tests.model_check.shared.inputs.samples import LINES, LOGGED, OBJECTS, STORED, joined

JUNK = (
    *(
        "null",
        "nil",
        "true",
        "-1",
        "0",
        "1",
        "2",
        "7",
        "1.5",
        "1e999",
        "1e-999",
        "NaN",
        "999999999999",
    ),
    *(
        "9" * 400,
        "9" * 5000,
        '""',
        '"a"',
        '"0"',
        '"\\ud800"',
        '"\\u001b[2J"',
        '"\\u0000"',
        '"leader"',
        '"start"',
    ),
    *(
        "[]",
        "{}",
        "[[1]]",
        "[1 2]",
        '{"tag": 1}',
        '{"voters": [[]]}',
        "[" * 900 + "]" * 900,
        "[" * 20_000,
    ),
    *(":ok", ":nemesis", "#_", "#x", "#{", ";", "\\", '"', "\n", "\x1b[2J", "\0", "é", "}", ""),
)
_TOKEN = re.compile(r'"[^"]*"|:?[\w.-]+|\[[^\[\]]*\]|\{[^{}]*\}')


def damaged(text, draw):
    for _ in range(draw.choice((1, 1, 2, 4))):
        if token := _TOKEN.search(text, draw.randrange(len(text))):
            tokens = [*re.finditer(r'"[^"]*"(?!:)|(?<=[ \t\[]):?[\w.-]+', text)] or [token]
            token = draw.choice((token, draw.choice(tokens), draw.choice(tokens)))
            other = draw.choice((draw.choice(JUNK), draw.choice(JUNK), draw.choice(tokens)[0]))
            text = text[: token.start()] + other + text[token.end() :]
    return text


def stored(text, draw):
    data = draw.choice([str.encode] * 20 + [*STORED.values()])(text)
    at = draw.randrange(len(data))
    return draw.choice([data] * 12 + [data[:at], data[:at] + draw.randbytes(2) + data[at + 1 :]])


@pytest.mark.parametrize("count", [40, pytest.param(1000, marks=pytest.mark.long)])
@pytest.mark.parametrize("name", [*LINES, "itf"])
def test_no_damage_is_an_internal_error(name, count, tmp_path, capsys):
    path = tmp_path / "input"
    commands = [["linearize", "--model", "register"]]
    if name == "itf":
        without = ["--without", "leader needs a majority of votes", "--engine", "interpreter"]
        assert (
            run(["check", "raft", "--nodes", "2", "--terms", "1", *without, "--itf", str(path)])
            == 1
        )
        commands = [["replay"]]
    elif name in ("trace", "etcd"):
        commands = [["trace", "validate"], ["trace", "validate", "--continue"]] * 2 + [
            ["trace", "merge"]
        ]
    sample = path.read_text() if name == "itf" else joined(LINES[name])
    faults = {}
    for seed in range(count):
        draw = random.Random(seed)
        text = damaged(sample, draw)
        if name in OBJECTS and seed % 4 == 0:
            text = joined(map(draw.choice([*LOGGED.values()])[0], text.splitlines()))
        path.write_bytes(stored(f"[{text}]" if name == "edn" and seed % 2 else text, draw))
        status = run([*draw.choice(commands), str(path)])
        out, err = capsys.readouterr()
        if status == 4 or "\x1b" in out + err or (status == 2 and "input" not in err):
            faults.setdefault(ascii(err or out)[:150], seed)
    assert not faults, joined(faults.items())
