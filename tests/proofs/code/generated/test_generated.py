"""No command passes a generated refactor that chooses two values. Its correct twin is proved."""

import pytest

from tests.conformance.refactor_check.repositories import ROOT
from tests.proofs.code.generated import design_rewrites as design
from tests.proofs.code.generated import proof_rewrites as proof
from tests.proofs.code.generated import python_rewrites as python
from tests.proofs.code.generated.faults import FAULTS
from tests.proofs.code.generated.rewrites import drawn, first_case, versions_of
from tests.proofs.code.generated.trial import Trial
from tests.seeds import shifted
from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]
FIXED_CASES = {
    "the new object": [
        design.extract_an_object,
        design.cache_a_value,
        design.add_an_option,
        design.add_a_class_constant,
        design.rename,
    ],
    "an assumed size": [proof.add_a_variant],
}
FOUND_BY = {
    "a replaced object is compared with itself": (
        "prove impl",
        "the new object",
        design.extract_an_object,
    ),
    "the cache ignores the range of an option": ("prove impl", "the range", design.add_an_option),
    "a proof class may assume more about quorums": (
        "prove impl",
        "an assumed intersection",
        proof.add_a_variant,
    ),
    "an assumption about sizes is lost": ("prove impl", "an assumed size", proof.add_a_variant),
    "a fixed size claims any roles": ("--nodes", "another role"),
    "a failed claim is only a note": ("--against", "rare options", design.rename),
    "a large Config has no small role": ("prove impl", "two acceptors"),
    "a restart always has a state": ("prove impl", "a reserved round", proof.notice_an_empty_disk),
    "an option outside the scope is only a note": (
        "--against",
        "one learner",
        design.add_an_unchecked_option,
    ),
    "a restart keeps the options": (
        "prove impl",
        "another option after a restart",
        proof.persist_a_flag,
    ),
    "a container's method is taken for the package's": (
        "prove impl",
        "a getter with an effect",
        python.add_a_getter,
    ),
    "a state may hold a mutable object": (
        "prove impl",
        "a reused record",
        design.make_a_mutable_record,
    ),
    "a record may be compared by identity": ("prove impl", "identity", python.compare_by_identity),
    "a non-member uses only its own ballots": (
        "prove impl",
        "a non-member",
        design.relay_a_request,
    ),
    "an error within an assert counts as a refusal": (
        "prove impl",
        "a check within an assert",
        python.assert_the_sizes,
    ),
    "a logger's level counts as a constant": (
        "prove impl",
        "a logger's level",
        python.add_a_logger,
    ),
    "a call is known by its spelling": (
        "prove impl",
        "an alias with an effect",
        python.call_through_an_alias,
    ),
    "a search may continue": ("prove impl", "an assignment in a search", python.check_the_promises),
    "the cache ignores nesting": ("prove impl", "a moved brace", python.nest_a_constant),
    "the cache ignores an override": ("prove impl", "an override", python.wrap_a_method),
    "each TypeError is a model's": ("prove impl", "a finally", python.extend_type_error),
    "a field may be the bound variable": (
        "prove impl",
        "a field called index",
        python.add_a_field_called_index,
    ),
    "each float is exact": ("prove impl", "a rounded sum", python.add_a_float),
    "the cache sees only bytecode": ("prove impl", "a folded constant", python.add_a_local_switch),
    "finally may swallow an assert": (
        "prove impl",
        "a swallowed assert",
        python.recover_in_finally,
    ),
    "a new learner assumes its clauses": (
        "prove impl",
        "a false clause",
        proof.count_in_the_learner,
    ),
    "a clause may read anything": (
        "prove impl",
        "a clause about others",
        proof.rely_on_other_nodes,
    ),
    "a record's container has no owner": (
        "prove impl",
        "a shared set",
        proof.keep_a_set_in_a_record,
    ),
    "a machine may keep a Ready's list": ("prove impl", "a kept list", proof.keep_the_batch),
    "markers are alike": ("prove impl", "a marker", python.add_markers),
    "a join parts an entry from its alias": (
        "prove impl",
        "an alias after a join",
        python.count_the_requests,
    ),
    "a list copies inner records": ("prove impl", "an alias in a tuple", python.count_the_requests),
    "a comprehension copies records": (
        "prove impl",
        "an alias in a comprehension",
        python.count_the_requests,
    ),
    "a loop replaces records": ("prove impl", "an alias after a loop", python.count_the_requests),
    "constant floats are exact": ("prove impl", "a choice of floats", python.count_the_requests),
    "a clause may count the watched nodes": (
        "prove impl",
        "a clause that counts",
        proof.count_the_promises,
    ),
    "a shipped clause may change": ("prove impl", "a weaker clause", proof.weaken_a_clause),
    "constants may be shared in any way": ("prove impl", "a shared constant", python.add_markers),
    "a constant deque may have any bound": ("prove impl", "a deque's bound", python.add_markers),
    "a flag may be a number": ("prove impl", "a number as a flag", proof.skip_phase_1),
    "a product copies records": ("prove impl", "an alias in a product", python.count_the_requests),
    "a sum reuses the index of a search": (
        "prove impl",
        "a sum within a search",
        python.count_the_requests,
    ),
    "a set uses an iterator up": (
        "prove impl",
        "the rest of an iterator",
        python.count_the_requests,
    ),
    "a search stops where its test is refused": (
        "prove impl",
        "an iterator within a search",
        python.count_the_requests,
    ),
    "a merge gives a decision to another condition": (
        "prove impl",
        "a trace of another branch",
        python.count_the_requests,
    ),
    "a clause is assumed before its field is built": (
        "prove impl",
        "a clause about a built field",
        proof.build_a_flag,
    ),
    "an OSError only keeps its arguments": (
        "prove impl",
        "an error's number",
        python.count_the_requests,
    ),
    "each long sum is an integer": ("prove impl", "a sum from a float", python.count_the_requests),
    "each learner is listed": ("prove impl", "an unlisted learner", design.notice_a_guest),
    "nothing overflows": ("prove impl", "an overflow in a handler", python.count_the_requests),
    "nobody passes the default state": (
        "prove impl",
        "a vote in the default state",
        design.spell_out_the_first_state,
    ),
    "a set has one order": ("prove impl", "the order of a set", python.unpack_a_constant),
    "the cache knows a variant by its text": (
        "prove impl",
        "a variant's setting",
        proof.read_a_setting,
    ),
    "the cache ignores the names in a view": (
        "prove impl",
        "an alias in the view",
        proof.share_an_alias,
    ),
    "the cache ignores an alias in a type": ("prove impl", "a wider type", python.name_a_type),
    "a template may be joined": (
        "prove impl",
        "a counter of some nodes",
        design.start_a_counter_by_an_option,
    ),
    "a Config may refuse each modelled float": (
        "prove impl",
        "sizes behind a float",
        design.add_a_duration,
    ),
    "no id is negative": ("prove impl", "a negative id", design.allow_a_negative_id),
    "a constructor may change its Config": (
        "prove impl",
        "a cache in the Config",
        design.cache_in_the_config,
    ),
    "a clause may have an effect": (
        "prove impl",
        "a clause with an effect",
        proof.load_a_field_lazily,
    ),
}
"""For each fault: the command that passes unsafe code, the bug, and the rewrites."""


@pytest.mark.long
@pytest.mark.parametrize("bug", long_except(["an assumed size"], FIXED_CASES))
def test_only_the_correct_twin_passes(bug, tmp_path):
    trial = Trial(first_case(bug, *FIXED_CASES[bug]), tmp_path)
    assert [*trial.wrong_verdicts()] == [], trial
    assert trial.unsafe_sizes, trial
    assert trial.is_twin_proved, trial


@pytest.mark.long
@pytest.mark.parametrize("seed", range(10))
def test_a_further_seed(seed, tmp_path):
    """A twin may lose its proof. The fixed cases show that twins can be proved."""
    trial = Trial(drawn(shifted(seed)), tmp_path)
    assert [*trial.wrong_verdicts()] == [], trial


@pytest.mark.long
@pytest.mark.parametrize("fault", FAULTS)
def test_the_generator_finds_a_fault_of_the_proof(fault, tmp_path):
    command, *case = FOUND_BY[fault]
    assert command in Trial(first_case(*case), tmp_path, FAULTS[fault]).wrong_verdicts()


def test_each_fault_quotes_the_present_source():
    edits = [edit for fault in FAULTS.values() for edit in fault]
    assert [old for file, old, _ in edits if old not in (ROOT / file).read_text("utf-8")] == []


@pytest.mark.filterwarnings("ignore:'return' in a 'finally' block")  # some are about that
def test_all_rewrites_compose():
    texts = set()
    for case in map(drawn, range(200)):
        for bug in versions_of(case)[0].places:
            twin, *_, mutant = versions_of(case, bug)
            assert twin.files != mutant.files
            texts |= mutant.files.items()
    for file, text in texts:
        compile(text, file, "exec")
