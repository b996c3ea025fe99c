"""The shapes in which Jepsen, Knossos and Maelstrom store and log a history."""

import pytest

from ionian.model_check.histories import FORMATS, Register, read_history
from ionian.model_check.shared.inputs.input_lines import InputError
from tests.model_check.histories.commands import check_from_empty

ERROR = '[:timeout {:via #{a.b/C}, "n1" 1.5e3, :at #inst "2026", :f #object[x 0x1f "}"], :c \\]}]'
SHAPES = {
    "lines": (
        "",
        "{{:index {i}, :time {i}000, :type :{t}, :process {p}, :f :{f}, :value {v}, :error {e}}}\n",
        "",
    ),
    "vector": (
        "; a comment [\n[",
        "{{:type :{t},\n :process {p}, ; }}\n :f :{f}, :value {v}}}\n #_{{:f 1}}",
        "]",
    ),
    "list in one line": (
        "(",
        "#jepsen.history.Op{{:type :{t} :process {p} :f :{f} :value {v}}} ",
        ")",
    ),
    "history.txt": ("", '{p}\t:{t}\t:{f}\t{v}\tread timed out: "n1\n', ""),
    "old log": ("", "INFO  jepsen.util - {p}   :{t} :{f}  {v}\n", ""),
    "console": (
        "INFO [2026-12-01 09:30:00,120] jepsen test runner - jepsen.core Running test\n",
        "INFO [2026-12-01 09:30:00,120] jepsen worker 0 - jepsen.util {p}\t:{t}\t:{f}\t{v}\t{e}\n",
        "{:valid? false,\n :op {:process 1, :type :ok, :f :read, :value 1}}\n",
    ),
    "jepsen.log": (
        "",
        "2026-12-01 09:30:00,120{{GMT}}\tINFO\t[jepsen worker 0] jepsen.print: "
        "{p}\t:{t}\t:{f}\t{v}\n",
        "",
    ),
}


def read(text, folder):
    (path := folder / "history").write_text(text)
    return read_history(path, None, Register())


@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize(("keyed", "key"), [("{}", None), ("[7 {}]", "7"), ("[:x {}]", "x")])
@pytest.mark.parametrize(("seen", "verdict"), [(3, "linearizable"), (1, "not_linearizable")])
def test_shapes(shape, keyed, key, seen, verdict, tmp_path):
    events = [(":nemesis", "info", "start", ERROR)]
    for process, end, f, value in (
        (0, "ok", "write", 1),
        (0, "ok", "cas", "[1 2]"),
        (1, "info", "write", 3),
        (2, "ok", "read", seen),
    ):
        events += [
            (process, "invoke", f, keyed.format("nil" if f == "read" else value)),
            (process, end, f, keyed.format(value)),
        ]
    begin, line, end = SHAPES[shape]
    lines = [line.format(i=i, p=p, t=t, f=f, v=v, e=ERROR) for i, (p, t, f, v) in enumerate(events)]
    history = read(begin + "".join(lines) + end, tmp_path)
    assert [*map(str, history.operations)] == [
        "write(1)",
        "cas(1, 2) -> true",
        "write(3) -> unknown",
        f"read() -> {seen}",
    ]
    assert ({o.key for o in history.operations}, len(history.faults), history.format) == (
        {key},
        1,
        "jepsen",
    )
    assert check_from_empty(history, Register()).verdict == verdict


@pytest.mark.parametrize(
    ("second", "verdict"), [("release", "linearizable"), ("acquire", "not_linearizable")]
)
def test_a_mutex(second, verdict, tmp_path):
    text = "".join(
        f"{{:process :a :type :{t} :f :{f}}}" for f in ("acquire", second) for t in ("invoke", "ok")
    )
    assert check_from_empty(read(text, tmp_path), Register()).verdict == verdict


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("[{:process 0 :type :invoke :f :read}\n", "ends in the middle"),
        (
            "{:index 1 :process 0 :type :invoke :f :read}\n{:index 0}",
            "2: :index 0 comes after :index 1",
        ),
        ("0 :invoke :write [1 2]\n1 :invoke :read nil\n", "2: only one of lines 1 and 2 has a key"),
        ('0 :invoke :write [1 2]\n1 :invoke :read ["1" nil]\n', "2: the key differs"),
        ("0 :invoke :read [1 nil]\n0 :ok :read [2 nil]\n", "2: read completes with a key other"),
        ("0 :invoke :txn [[:r 1 nil]]\n", "1: transactions cannot be checked"),
    ],
)
def test_what_would_have_to_be_guessed_is_an_error(text, said, tmp_path):
    with pytest.raises(InputError, match=said):
        read(text, tmp_path)


def test_a_format_reads_numbered_lines():
    (operation,) = FORMATS["kv"](
        iter([(3, '{:process 0, :type :invoke, :f :get, :key "a", :value nil}')])
    )
    assert (operation.line, operation.key) == (3, "a")
