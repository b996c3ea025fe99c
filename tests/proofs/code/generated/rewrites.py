"""Composes refactors of `impl/paxos`. Each has places where a bug can be injected."""

from dataclasses import dataclass
from itertools import count
from random import Random

from tests.proofs.code.generated import design_rewrites as design
from tests.proofs.code.generated import proof_rewrites as proof
from tests.proofs.code.generated import python_rewrites as python
from tests.proofs.code.generated.edited_code import Code

REWRITES = {
    design.spell_out_the_first_state: 0.1,
    design.notice_a_guest: 0.1,
    proof.count_the_promises: 0.1,
    proof.weaken_a_clause: 0.1,
    proof.keep_a_set_in_a_record: 0.1,
    proof.keep_the_batch: 0.1,
    design.extract_an_object: 0.5,
    design.cache_a_value: 0.4,
    design.add_an_option: 0.3,
    design.correct_an_option: 0.15,
    design.make_a_dataclass: 0.15,
    proof.notice_an_empty_disk: 0.15,
    proof.persist_a_flag: 0.15,
    design.make_a_mutable_record: 0.15,
    python.compare_by_identity: 0.1,
    python.assert_the_sizes: 0.1,
    python.add_a_logger: 0.1,
    python.unpack_a_constant: 0.1,
    design.relay_a_request: 0.1,
    python.add_a_getter: 0.15,
    python.call_through_an_alias: 0.1,
    python.check_the_promises: 0.1,
    python.nest_a_constant: 0.1,
    python.wrap_a_method: 0.1,
    python.extend_type_error: 0.1,
    python.add_a_field_called_index: 0.1,
    python.add_markers: 0.1,
    python.count_the_requests: 0.2,
    python.add_a_float: 0.1,
    python.add_a_local_switch: 0.1,
    python.recover_in_finally: 0.1,
    proof.count_in_the_learner: 0.1,
    proof.rely_on_other_nodes: 0.1,
    design.add_an_unchecked_option: 0.1,
    design.leave_a_shape: 0.1,
    design.add_a_flag: 0.3,
    design.add_a_class_constant: 0.2,
    proof.add_a_variant: 0.25,
    proof.load_a_field_lazily: 0.1,
    proof.build_a_flag: 0.1,
    proof.skip_phase_1: 0.1,
    proof.read_a_setting: 0.1,
    proof.share_an_alias: 0.1,
    python.name_a_type: 0.1,
    design.start_a_counter_by_an_option: 0.1,
    design.add_a_duration: 0.1,
    design.allow_a_negative_id: 0.1,
    design.cache_in_the_config: 0.1,
    design.rename: 0.5,
}
"""In the order in which they apply, each with its probability."""


@dataclass(frozen=True)
class Case:
    """Some rewrites, and the seed for their choices and for the bug."""

    rewrites: frozenset
    seed: int


def drawn(seed):
    draw = Random(seed)
    return Case(frozenset(each for each, share in REWRITES.items() if draw.random() < share), seed)


def _generated(case, code):
    design.known_mutants(code)
    for rewrite in (each for each in REWRITES if each in case.rewrites):
        code.rewrites.append(rewrite.__name__)
        rewrite(code, Random(f"{rewrite.__name__} {case.seed}"))
    return code


def versions_of(case, bug=""):
    """A correct refactor, and then each edit on the way to one bug. By default, that is drawn."""
    twin = _generated(case, Code())
    # Each case has the known mutants, so they would crowd out the bugs of its rewrites.
    known = _generated(Case(frozenset(), 0), Code()).places
    weights = [1 if each in known else 4 for each in twin.places]
    bug = bug or Random(f"bug {case.seed}").choices(twin.places, weights)[0]
    steps = range(1, twin.places.count(bug) + 1)
    return [twin, *[_generated(case, Code(bug, step)) for step in steps]]


def first_case(bug, *rewrites):
    """The first case with this bug and just these rewrites."""
    cases = (Case(frozenset(rewrites), seed) for seed in count())
    return next(case for case in cases if versions_of(case)[-1].bug == bug)
