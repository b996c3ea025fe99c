"""A rewritten idiom does what its own text does to Python's dictionaries, sets and lists."""

import pytest

from ionian import SpecError, check
from ionian.cli.main import run
from ionian.model_check.bounded.bmc import bmc
from tests.language.parsing.idiom_specs import IDIOMS, as_written, spec_with, variables
from tests.model_check.bounded.agreement import agree_folded
from tests.spec_files import load


@pytest.fixture(scope="module")
def module(tmp_path_factory):
    return load(spec_with(IDIOMS), tmp_path_factory.mktemp("idioms"))


def test_each_step_is_that_of_the_written_code(module):
    protocol = module.P()
    for state in protocol.initial_states():
        successors = list(protocol.successors(state))
        assert len(successors) == 2 * len(IDIOMS)
        for step, after in successors:
            expected = as_written(module, state, step)
            assert expected == variables(after), IDIOMS[int(step.action[1:])]


@pytest.mark.slow
def test_a_failed_assertion_is_an_error_in_each_engine(load_spec):
    protocol = load_spec(spec_with(["self.t = 0\nassert n in self.some"])).P()
    for engine in (lambda p: check(p, engine="native"), lambda p: bmc(p, 1)):
        with pytest.raises(SpecError, match="this assertion fails"):
            engine(protocol)


@pytest.mark.parametrize(
    "claim",
    [
        "self.higher(self.t) == 0",
        "self.size > 9 / 2",
        "Stamp(self.t).beats(Stamp(2))",
        "all(a == b for a, b in zip(self.log, self.log[-1:]))",
        "all(self.x.get(a) != self.x.get(b) for a, b in combinations(Node, 2))",
        "list(self.x.values()).count(1) == 0",
        "all(map(lambda a: a > 0, self.log))",
    ],
)
def test_a_false_claim_is_explained(claim, load_spec, capsys):
    text = spec_with(["pass"]) + f"    @invariant\n    def fine(self) -> bool: return {claim}\n"
    assert run(["check", load_spec(text).__file__, "--engine", "interpreter"]) == 1
    assert "false: " in capsys.readouterr().out


PARTIAL = "{k: self.log[2] for k in Node}"


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        f"self.some = {{m for m, _ in {PARTIAL}.items()}}",
        f"self.y = {{m: 0 for m, _ in {PARTIAL}.items()}}",
        f"self.flag = any(True for _ in {PARTIAL}.values())",
        f"for m, a in {PARTIAL}.items(): self.y[m] = a",
        f"for a in {PARTIAL}.values(): self.terms.add(a)",
        "self.flag = any(a > 0 for m, a in itertools.product(self.some, self.log.tail))",
        "for m, a in itertools.product(self.some, self.log.tail): self.terms.add(a)",
    ],
)
def test_what_a_for_iterates_over_is_evaluated_even_if_nothing_reads_it(lines, load_spec):
    protocol = load_spec(spec_with([lines])).P()
    assert all(agree_folded(protocol, state) for state in protocol.initial_states()[::3])
