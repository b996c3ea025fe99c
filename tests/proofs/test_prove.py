"""`ionian prove` proves the shipped specs from scratch, and names what it cannot prove."""

import json
import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.proofs.paxos.proof import PaxosProof
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.language import Protocol, lemma


def proved(*arguments: str, tmp_path: Path, jobs: int = 1) -> tuple[int, dict]:
    """Exit status and JSON of `ionian prove`."""
    path = tmp_path / "proof.json"
    status = run(["prove", *arguments, "--workers", str(jobs), "--json", str(path)])
    return status, json.loads(path.read_text())


# --- The proofs


EXTENT = {
    "paxos": " and number of ballots, values and messages",
    "raft": ", log length, number of terms, values and messages",
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "protocol"), [("paxos", PaxosProof), ("raft", RaftProof)], ids=["paxos", "raft"]
)
def test_the_shipped_proofs_go_through(
    spec: str, protocol: type[Protocol], tmp_path, capsys
) -> None:
    status, found = proved(spec, tmp_path=tmp_path, jobs=2)
    assert (status, found["verdict"]) == (0, "proved")
    assert [Obligation(o["action"], o["lemma"]) for o in found["obligations"]] == obligations_of(
        protocol
    )
    assert {o["result"] for o in found["obligations"]} == {"unsat"}
    assert "any two quorums" in " ".join(found["assumed"])
    out = capsys.readouterr().out
    verdict = f" PROVED the properties hold for any cluster size{EXTENT[spec]} checked: "
    assert verdict in " ".join(out.split())
    assert len(out.splitlines()) <= 13, "it fits about half a small terminal"


@pytest.mark.long
@pytest.mark.parametrize("spec", ["paxos", "raft"])
@pytest.mark.parametrize("seed", [1, 2])
def test_they_go_through_with_other_seeds(spec: str, seed: int, tmp_path) -> None:
    status, found = proved(spec, "--seed", str(seed), tmp_path=tmp_path, jobs=2)
    assert (status, found["verdict"], found["seed"]) == (0, "proved", seed)


@pytest.mark.parametrize("protocol", [PaxosProof, RaftProof])
def test_the_hints_cover_every_obligation(protocol: type[Protocol]) -> None:
    assert list(read_hints(protocol)) == obligations_of(protocol), "run: python -m ionian.generate"


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_wrong_hints_do_not_change_the_verdict(tmp_path) -> None:
    """A file with too few lemmas costs time, not the proof; one that names unknown lemmas
    is passed over.
    """
    bad = Path("proofs/_records/paxos.hints.json")
    entries = json.loads(bad.read_text())["obligations"]
    (tmp_path / "copy.py").write_text(Path("proofs/paxos/proof.py").read_text())
    wrong = [
        {
            **e,
            "support": [
                ["no_such_lemma"] if n % 2 else [] for n, _ in enumerate(e["support"], start=k)
            ],
        }
        for k, e in enumerate(entries)
    ]
    (tmp_path / "copy.hints.json").write_text(
        json.dumps({"protocol": "PaxosProof", "obligations": wrong})
    )
    status, found = proved(
        f"{tmp_path / 'copy.py'}:PaxosProof", "--action", "phase_1b", tmp_path=tmp_path
    )
    assert (status, found["verdict"], {o["result"] for o in found["obligations"]}) == (
        3,
        "partly_proved",
        {"unsat"},
    )


def test_a_damaged_hints_file_is_named(tmp_path, capsys) -> None:
    (tmp_path / "copy.py").write_text(Path("proofs/paxos/proof.py").read_text())
    (tmp_path / "copy.hints.json").write_text(
        '{"protocol": "PaxosProof", "obligations": [{"action"'
    )
    assert run(["prove", f"{tmp_path / 'copy.py'}:PaxosProof", "--property", "validity"]) == 0
    assert "is not a file of proof hints" in " ".join(capsys.readouterr().err.split())


def test_a_part_of_a_proof_proves_nothing_by_itself(tmp_path, capsys) -> None:
    status, found = proved(
        "paxos", "--property", "one_proposal_per_ballot", "--action", "phase_2a", tmp_path=tmp_path
    )
    assert (status, found["verdict"]) == (3, "partly_proved")
    assert [(o["action"], o["lemma"]) for o in found["obligations"]] == [
        ("phase_2a", "one_proposal_per_ballot")
    ]
    *_, blank, verdict, assumed, following = capsys.readouterr().out.splitlines()
    assert (assumed, blank) == ("assumed: all lemmas hold before the step", "")
    assert verdict == "PARTLY PROVED  no step of phase_2a breaks one_proposal_per_ballot"
    assert following.startswith("next, ")
    assert following.endswith("leave out --action")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("action", "means"),
    [
        ("init", "no initial state breaks a lemma"),
        ("implied", "every theorem follows from the lemmas, which were not checked"),
    ],
)
def test_a_part_without_steps_says_what_it_is(action: str, means: str, capsys) -> None:
    assert run(["prove", "paxos", "--action", action, "--workers", "1"]) == 3
    assert f"\nPARTLY PROVED  {means}\n" in capsys.readouterr().out


def closed(found: dict) -> bool:
    """Whether the lemmas that the obligations used are proved by obligations of the same run."""
    there = {o["lemma"] for o in found["obligations"]}
    names = {p.name for p in PaxosProof.ir.properties}
    return all(
        name in there
        for o in found["obligations"]
        for support in o["support"]
        for name in support
        if name in names
    )


@pytest.mark.long
@pytest.mark.parametrize(
    "without",
    [(), ("--without", "keep the promise")],
    ids=["all rules", "without a rule that it does not need"],
)
def test_a_lemma_is_proved_with_the_lemmas_that_it_needs(
    without: tuple[str, ...], tmp_path, capsys
) -> None:
    """`validity` needs no lemma; `agreement` needs lemmas that need others in turn."""
    status, found = proved("paxos", "--property", "validity", *without, tmp_path=tmp_path)
    assert (status, found["verdict"], {o["lemma"] for o in found["obligations"]}) == (
        0,
        "proved",
        {"validity", "defined"},
    )
    out = capsys.readouterr().out
    assert "\nchecked: validity\n" in out
    assert (
        "PROVED  without this rule, the properties hold for any" in " ".join(out.split(" "))
    ) == bool(without)
    if not without:
        status, found = proved("paxos", "--property", "agreement", tmp_path=tmp_path)
        assert (status, found["verdict"]) == (0, "proved")
        assert closed(found)
        assert len({o["lemma"] for o in found["obligations"]} - {"defined"}) == 9
        assert "\nchecked: agreement, and 8 lemmas that this needs\n" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_lemma_that_follows_from_a_false_one_is_not_proved(tmp_path, capsys) -> None:
    """Without the rule, `agreement` still follows from `proposals_are_safe`. But this is no longer
    preserved.
    """
    rule = "adopt the value of the highest vote"
    status, found = proved("paxos", "--without", rule, "--property", "agreement", tmp_path=tmp_path)
    assert (status, found["verdict"]) == (3, "not_proved")
    results = {(o["action"], o["lemma"]): o["result"] for o in found["obligations"]}
    assert (results["implied", "agreement"], results["phase_2a", "proposals_are_safe"]) == (
        "unsat",
        "sat",
    )
    out = " ".join(capsys.readouterr().out.split())
    assert (
        "NOT PROVED agreement would follow from other lemmas, but proposals_are_safe is not proved "
        "(a bug only if " in out
    )
    assert (
        "next, to see a counterexample: "
        "ionian break paxos --rule adopt-the-value-of-the-highest-vote" in out
    )


class NobodyVotes(PaxosProof):
    """Paxos with a false lemma, from which everything follows."""

    theorems = ("agreement", "nobody_votes_for_two")

    @lemma("wrong")
    def nobody_votes(self) -> bool:
        """Nobody votes."""
        return all(m.ballot != m.ballot for m in self.accepteds)

    @lemma("wrong")
    def nobody_votes_for_two(self) -> bool:
        """No acceptor votes for two values."""
        return all(
            m.value == n.value
            for m in self.accepteds
            for n in self.accepteds
            if m.acceptor == n.acceptor
        )


def nobody_votes() -> type[Protocol]:
    """The class, for the prover's processes."""
    return NobodyVotes


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_false_lemma_of_a_user_proves_nothing() -> None:
    found = prove(nobody_votes, selection=Selection(lemmas=("nobody_votes_for_two",)), jobs=1)
    assert found.verdict == "not_proved"
    assert "nobody_votes" in {f.obligation.lemma for f in found.open}


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (
            ["consensus"],
            "unknown proof `consensus`: write paxos, raft, voting, deployed-raft, any-raft, "
            "durable-raft, flexible-paxos, multi-paxos, one-page-raft, "
            "or path/to/file.py:ClassName",
        ),
        (["no/such.py:Thing"], "there is no file no/such.py"),
        (
            ["paxos", "--property", "agrement"],
            "PaxosProof has no lemma `agrement` to prove; did you mean `agreement`?",
        ),
        (
            ["paxos", "--action", "phase_3"],
            "PaxosProof has no action `phase_3` to prove; did you mean `phase_",
        ),
        (
            ["paxos", "--property", "agreement", "--action", "phase_1a"],
            "`agreement` follows from other lemmas, so it is not checked for phase_1a; "
            "leave out --action to check the lemmas that it needs",
        ),
        (
            ["paxos", "--property", "stability", "--property", "validity", "--action", "init"],
            "there is nothing to check about `stability` for init; "
            "write --action with one of phase_1a, phase_1b, phase_2a, phase_2b, or leave it out",
        ),
        (
            ["paxos", "--suggest", "--without", "keep the promise", "--property", "agreement"],
            "--suggest looks at the whole proof, with all rules, and only prints its result; "
            "leave out --property and --without",
        ),
        (["paxos", "--without", "luck"], "PaxosProof has no rule `luck`"),
    ],
)
def test_what_cannot_be_proved_is_named(arguments: list[str], message: str, capsys) -> None:
    assert run(["prove", *arguments]) == 2
    assert message in capsys.readouterr().err


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        (
            "order = (Ballot, Acceptor, Value)",
            "order = (Ballot, Value)",
            "`order` of PaxosProof lacks Acceptor; name every sort",
        ),
        (
            'theorems = ("agreement",',
            'theorems = ("concord",',
            "`theorems` of PaxosProof names `concord`, which is not an invariant or a lemma; "
            "write one of ",
        ),
    ],
)
def test_what_a_proof_does_not_say_is_named_with_its_place(
    old: str, new: str, message: str, tmp_path, capsys
) -> None:
    path = tmp_path / "copy.py"
    path.write_text(Path("proofs/paxos/proof.py").read_text().replace(old, new))
    assert run(["prove", f"{path}:PaxosProof"]) == 2
    error = capsys.readouterr().err
    assert message in error
    line = path.read_text().partition("class PaxosProof")[0].count("\n") + 1
    assert f"{path}:{line}:1: " in error


@pytest.mark.parametrize(
    "command", [["prove"], ["bmc", "--max-depth", "3"], ["induct"]], ids=lambda c: c[0]
)
@pytest.mark.parametrize(
    ("lemma_says", "message"),
    [
        ("self.max_votes[a] is None", "20: unknown variable `max_votes`; did you mean `max_vote`?"),
        (
            "sorted(self.accepts) == a",
            "20: `sorted(self.accepts)` is not a form of `sorted` that a spec can use here; "
            "write sorted(x.term for x in s)[k], or max(s, key=...)",
        ),
    ],
)
def test_a_lemma_that_is_no_predicate_is_named_with_its_place(
    lemma_says: str, message: str, command: list[str], tmp_path, capsys
) -> None:
    path, lemma_said = tmp_path / "copy.py", "self.was_cast(a, self.max_vote[a]) for a in Acceptor"
    text = Path("proofs/paxos/proof.py").read_text()
    assert text.count(lemma_said) == 1
    line = text[: text.index(lemma_said)].count("\n") + 1
    path.write_text(text.replace(lemma_said, f"{lemma_says} for a in Acceptor"))
    assert run([command[0], f"{path}:PaxosProof", *command[1:]]) == 2
    error = capsys.readouterr().err
    assert error.startswith(f"error: {path}:{line}:{message}")
    assert "Traceback" not in error


def test_stats_show_the_table_of_obligations(capsys) -> None:
    """A row for each lemma, a column for each action."""
    assert (
        run(
            [
                "prove",
                "paxos",
                "--action",
                "phase_2a",
                "--action",
                "init",
                "--workers",
                "1",
                "--stats",
            ]
        )
        == 3
    )
    out = capsys.readouterr().out
    assert re.search(r"^validity +·  ·$", out, flags=re.MULTILINE)
    assert "actions: 1 init, 2 phase_2a\n" in out


# --- Interruptions


def test_a_solver_that_dies_costs_its_obligation_only(tmp_path, capsys) -> None:
    """With almost no memory no obligation can be discharged, and none is claimed."""
    status, found = proved(
        "voting", "--action", "implied", "--max-memory", "4MB", tmp_path=tmp_path
    )
    assert (status, found["verdict"]) == (3, "inconclusive")
    assert any("memory" in o["reason"] for o in found["obligations"] if o["result"] == "unknown")
