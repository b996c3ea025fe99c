"""Faults of the proof itself, as edits of its source. Each lets some unsafe code pass."""

_ENGINE = "model_check/prove_code"
_SAME_SPEC = "model_check/shared/verdicts/same_spec.py"
_IGNORES_IDENTITY = (f"{_ENGINE}/code/identity.py", "is vars(object)[name]:", "is cls:")
_IGNORES_THE_TEXT = (f"{_ENGINE}/code/loaded_code.py", "map(digest_of_top_level,", "map(bool,")

FAULTS = {
    "a replaced object is compared with itself": [
        (f"{_ENGINE}/views/holders.py", "if id(template) in self._before_the_call:", "if False:"),
    ],
    "a failed claim is only a note": [
        ("ionian/checks/refactors/proof.py", " and not (open_claims or failed)", ""),
    ],
    "the cache ignores the range of an option": [
        (f"{_ENGINE}/code/loaded_code.py", "(written, meant, options)", "(written, meant)"),
        _IGNORES_THE_TEXT,
        ("proofs/code/options.py", "(type(shape), vars(shape))", "None"),
    ],
    "a proof class may assume more about quorums": [
        (_SAME_SPEC, "_NEVER_ASSUMED = (", "_NEVER_ASSUMED = ('meetings', "),
    ],
    "a fixed size claims any roles": [
        ("proofs/code/paxos/scope.py", "assumptions, equal_roles(count)]", "assumptions]"),
    ],
    "an assumption about sizes is lost": [
        ("proofs/code/spec_assumptions.py", "in _guards(spec.init.body, NO_NAMES)", "in ()"),
    ],
    "a large Config has no small role": [
        (f"{_ENGINE}/proving/scope.py", "WATCHED if is_only_role else 0", "WATCHED"),
    ],
    "a restart always has a state": [
        ("proofs/code/paxos/pre_state.py", 'if flag("has an empty disk"):', "if False:"),
    ],
    "an option outside the scope is only a note": [
        (f"{_ENGINE}/proving/scope.py", "raise Unanswered(reason,", "raise Undecided(reason,"),
    ],
    "a restart keeps the options": [
        ("proofs/code/paxos/pre_state.py", "self._change_the_options(state)", "pass"),
    ],
    "a container's method is taken for the package's": [
        (f"{_ENGINE}/coverage/errors.py", "name in _CHANGES or ", ""),
    ],
    "a state may hold a mutable object": [
        (f"{_ENGINE}/views/rebuild.py", " or not (is_a_container or is_at_home)", ""),
        ("proofs/code/paxos/abstract.py", "Ballot, Proposal, *get_args", "Ballot, *get_args"),
        _IGNORES_IDENTITY,
    ],
    "a record may be compared by identity": [_IGNORES_IDENTITY],
    "an error within an assert counts as a refusal": [
        (f"{_ENGINE}/code/hooks.py", "or _is_foreign(_NO_REFUSALS)", "or True"),
    ],
    "a logger's level counts as a constant": [
        (f"{_ENGINE}/code/imports.py", '{"isEnabledFor", ', "{"),
    ],
    "a call is known by its spelling": [
        (f"{_ENGINE}/coverage/errors.py", " or self._names.may_be_an_alias(call.func)", ""),
        (f"{_ENGINE}/coverage/errors.py", "if self._hands_out_an_effect(node)", "if False"),
    ],
    "a search may continue": [(f"{_ENGINE}/code/rewriting.py", "has(ast.Continue, last)", "False")],
    "the cache ignores nesting": [
        (f"{_ENGINE}/code/loaded_code.py", 'note("the end of", name)', "None"),
        _IGNORES_THE_TEXT,
    ],
    "the cache ignores an override": [
        (f"{_ENGINE}/code/loaded_code.py", ", (name, _overrides_in(cls))", ""),
        _IGNORES_THE_TEXT,
    ],
    "each TypeError is a model's": [
        (f"{_ENGINE}/code/hooks.py", " and not program.has_class(type(error))", ""),
    ],
    "a field may be the bound variable": [(f"{_ENGINE}/values/terms.py", "each index", "index")],
    "each float is exact": [(f"{_ENGINE}/values/reals.py", "_is_inexact(side.z)", "False")],
    "the cache sees only bytecode": [(f"{_ENGINE}/proving/cache.py", "_form_of(each)", "0")],
    "finally may swallow an assert": [
        (f"{_ENGINE}/code/hooks.py", "(_NO_REFUSALS))", "(_OF_A_MODEL))"),
    ],
    "a new learner assumes its clauses": [
        ("proofs/code/paxos/obligations.py", "no clause\n", "\n        LEARNER.assume(w)\n"),
    ],
    "a clause may read anything": [
        (f"{_ENGINE}/proving/obligations.py", "isinstance(world, Limited)", "False"),
    ],
    "a record's container has no owner": [
        (f"{_ENGINE}/shapes/objects.py", "parts = parts_in(value)", "pass")
    ],
    "a machine may keep a Ready's list": [
        ("proofs/code/paxos/pre_state.py", "implies(is_held, same(is_watched, True))", "True")
    ],
    "markers are alike": [(f"{_ENGINE}/code/loaded_code.py", "id(thing) in self._seen or ", "")],
    "a join parts an entry from its alias": [
        (f"{_ENGINE}/code/joined_values.py", "*records_in([value])", "")
    ],
    "a list copies inner records": [
        (f"{_ENGINE}/values/records.py", "records_in(parts_of(record))", "()")
    ],
    "a comprehension copies records": [
        (f"{_ENGINE}/paths/open_lists.py", "self.writes.forget(record)", "pass")
    ],
    "a loop replaces records": [
        (f"{_ENGINE}/shapes/objects.py", "    _forget_records_like(value)", "")
    ],
    "constant floats are exact": [
        (f"{_ENGINE}/values/reals.py", " or len(constants) == len(cases)", "")
    ],
    "a clause may count the watched nodes": [
        (f"{_ENGINE}/values/rows.py", "focus is None", "True")
    ],
    "a shipped clause may change": [
        ("proofs/code/trusted_clauses.py", "file.startswith(core)", "False")
    ],
    "constants may be shared in any way": [
        (f"{_ENGINE}/shapes/objects.py", "self._check_sharing(objects)", "pass")
    ],
    "a constant deque may have any bound": [
        (f"{_ENGINE}/shapes/constants.py", "[maxlen_of(thing), ", "[")
    ],
    "a flag may be a number": [(f"{_ENGINE}/spec/state.py", "_is_a(bool, argument)", "True")],
    "a product copies records": [
        (f"{_ENGINE}/values/lists.py", "as_items(plain).read", "lambda _: plain[0]")
    ],
    "a sum reuses the index of a search": [
        (
            f"{_ENGINE}/code/iterable_calls.py",
            "constant := items.any_item()",
            "constant := items.read(INDEX)",
        )
    ],
    "a set uses an iterator up": [
        (f"{_ENGINE}/values/tables.py", "values.handed_over()", "values")
    ],
    "a search stops where its test is refused": [
        (f"{_ENGINE}/values/lists.py", "not test(index):", "not test(index) and False:")
    ],
    "a merge gives a decision to another condition": [
        (f"{_ENGINE}/paths/forks.py", "raise Unmergeable  # an earlier", "fact = opposite  #")
    ],
    "a clause is assumed before its field is built": [
        (f"{_ENGINE}/views/viewed.py", "not self.is_built and name in", "False and name in"),
        (
            "proofs/code/paxos/pre_state.py",
            "self.viewer.build(",
            "self.steps.assume_clauses(); self.viewer.build(",
        ),
    ],
    "an OSError only keeps its arguments": [
        (f"{_ENGINE}/code/calls.py", "issubclass(cls, OSError)", "False")
    ],
    "each long sum is an integer": [(f"{_ENGINE}/code/loops.py", "start + now.run", "now.run")],
    "each learner is listed": [
        (
            "proofs/code/paxos/templates.py",
            "implies(is_member(ids[Learner]",
            "implies(True, is_member(ids[Learner]",
        )
    ],
    "nothing overflows": [(f"{_ENGINE}/values/choices.py", "now.path.catches_overflow", "False")],
    "nobody passes the default state": [
        ("proofs/code/paxos/pre_state.py", 'flag("passes the default state")', "False")
    ],
    "a set has one order": [
        (f"{_ENGINE}/values/containers.py", "and len(values) > 1", "and False"),
    ],
    "the cache knows a variant by its text": [
        ("proofs/code/mapped.py", "_digest_of(variant, proof())", "variant.digest"),
    ],
    "the cache ignores the names in a view": [
        (f"{_ENGINE}/proving/scope.py", "dependencies.update(names)", "dependencies.update(())"),
        _IGNORES_THE_TEXT,
    ],
    "the cache ignores an alias in a type": [
        (f"{_ENGINE}/code/loaded_code.py", "meant.append(type_hints(cls))", "pass"),
        _IGNORES_THE_TEXT,
    ],
    "a template may be joined": [
        (f"{_ENGINE}/shapes/constants.py", "frozen(unjoined(make))", "frozen(make())"),
        ("proofs/code/paxos/pre_state.py", "frozen(unjoined(make))", "frozen(make())"),
    ],
    "a Config may refuse each modelled float": [
        (
            f"{_ENGINE}/proving/scope.py",
            "= shape_of_a_float(default,",
            "= shape_of_a_float(0, True or",
        ),
    ],
    "no id is negative": [
        (
            "proofs/code/paxos/pre_state.py",
            "(sender < LIMIT)",
            "((sender >= 0) & (sender < LIMIT))",
        ),
    ],
    "a constructor may change its Config": [
        ("proofs/code/paxos/templates.py", "config = frozen(", "config = ("),
    ],
    "a clause may have an effect": [
        ("proofs/code/mapped.py", "(refuse) if now.is_symbolic", "(refuse) if False"),
    ],
    "a non-member uses only its own ballots": [
        ("proofs/code/paxos/pre_state.py", "if not self._is_from_a_member:", "if False:"),
    ],
}
"""Each edit has a file, its present text, and the faulty text."""
