"""All engines evaluate in Python's order, and no sum hides an undefined expression."""

import re
import sys
from collections.abc import Callable
from dataclasses import fields, is_dataclass, replace
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

sys.path.insert(0, str(Path(__file__).parent / "bounded"))
sys.path.insert(0, str(Path(__file__).parent / "shared" / "given_steps"))
from agreement import folded_step, of_interpreter
from run_agreement import agree_on

from ionian.cli.main import run
from ionian.language import ir
from ionian.model_check.bounded.steps import Encoder
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.tla import export
from ionian.spec.language import Protocol
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests import search_modes
from tests.model_check import evaluation_order

SILENT = '''"""x climbs, y stays at 0."""

from ionian.spec.language import Ordered, Protocol, Scope, action, invariant, require

class Level(Ordered):
    """A level."""

class Silent(Protocol):
    """x climbs, y stays at 0."""

    default_scope = Scope(level=2)
    order = (Level,)
    x: Level
    y: Level

    def init(self) -> None:
        """Both are 0."""
        self.x = Level(0)
        self.y = Level(0)

    @action
    def up(self) -> None:
        """One more."""
        self.x = self.x + 1

    @action
    def compare(self) -> None:
        """At x = 1 one side has no value, and the other exceeds the scope."""
        require(self.x > 0)
        require(GUARD)
        self.y = self.x

    @invariant
    def small(self) -> bool:
        """y is 0."""
        return self.y == 0
'''
COMMANDS = {
    "breadth-first": ["check", "--engine", "interpreter"],
    "compiled": ["check", "--engine", "native"],
    "walks": ["simulate", "--engine", "interpreter"],
    "bmc": ["bmc", "--max-depth", "4"],
    "induct": ["induct"],
}


@pytest.mark.parametrize("command", COMMANDS.values(), ids=COMMANDS)
@pytest.mark.parametrize("guard", ["self.y - 1 > self.x + 1", "self.x + 1 > self.y - 1"])
def test_every_command_gives_the_same_verdict(
    guard: str, command: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "silent.py"
    path.write_text(SILENT.replace("GUARD", guard), encoding="utf-8")
    assert run([*command, f"{path}:Silent"]) == 2
    said = f"step compare() is undefined: `require({guard})`: Level 0 has no element before it"
    assert said in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize("guard", ["self.y - 1 > self.x + 1", "self.x + 1 > self.y - 1"])
def test_without_a_scope_neither_is_proved(
    guard: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "silent.py"
    path.write_text(SILENT.replace("GUARD", guard), encoding="utf-8")
    assert run(["prove", f"{path}:Silent"]) == 3
    assert "compare evaluates an undefined expression" in capsys.readouterr().out


def test_every_construct(load_spec: Callable[[str], ModuleType]) -> None:
    """Z3's finite encoding and given steps do what CPython does; `native/test_corners.py` asks the
    same of compiled code.
    """
    cls = load_spec(evaluation_order.protocol(evaluation_order.CASES)).Parts
    protocol = cls(without=tuple(rule for rule, _ in cls.ir.rules))
    (state,) = protocol.initial_states()
    encoder, given = Encoder(protocol), Run(protocol, state)
    outcomes = set()
    for action in protocol.ir.actions:
        (step,) = protocol.choices(action, state)
        expected = of_interpreter(protocol, state, step)
        assert folded_step(encoder, state, step) == expected, action.doc
        agree_on(given, step)
        outcomes.add(
            (
                action.name.rpartition("_")[0],
                expected if expected in (None, "undefined") else "enabled",
            )
        )
    assert {("undefined_first", "undefined"), ("leaves_first", None)} <= outcomes


def without_places(node: Any, done: dict[int, Any]) -> Any:
    """An IR in which nothing knows where it is in the source; a helper stays one helper
    wherever it is called.
    """
    if isinstance(node, tuple):
        return tuple(without_places(part, done) for part in node)
    if isinstance(node, ir.Place):
        return ir.NOWHERE
    if (
        not is_dataclass(node)
        or isinstance(node, type)
        or not type(node).__module__.startswith(ir.__name__)
    ):
        return node
    if id(node) not in done:
        done[id(node)] = replace(
            node, **{f.name: without_places(getattr(node, f.name), done) for f in fields(node)}
        )
    return done[id(node)]


def written(protocol: Protocol) -> list[object]:
    """What the engines make of a protocol: compiled program, TLA+ without comments, the circuit of
    a step.
    """
    module, configuration = export(protocol)
    text = re.sub(r"\\\*.*|\(\*.*?\*\)", "", module)
    encoder = Encoder(protocol)
    (state, *_) = protocol.initial_states()
    move = encoder.step(encoder.domains.state(state))
    return [
        search_modes.source(protocol, symmetry=False),
        text.split(),
        configuration,
        move.after,
        move.valid,
        move.undefined,
    ]


@pytest.mark.parametrize("cls", [Paxos, Raft])
def test_places_are_for_messages_only(cls: type[Protocol]) -> None:
    """No engine decides by where an expression is in the source."""
    protocol = cls()
    expected = written(protocol)
    protocol.ir = without_places(protocol.ir, {})  # type: ignore[misc]  # of this instance alone
    assert written(protocol) == expected
