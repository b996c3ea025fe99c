"""What the index of examples/protocols says about proofs is what `ionian prove` finds."""

import json
import re
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from ionian import assert_proved, prove
from ionian.cli.main import run
from ionian.generate import proof_hints
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from tests.docs.test_example_protocols import (
    CLASSICS,
    FOLDER,
    INDEX,
    REMOVALS,
    SPECS,
    STATES,
    example,
)

SECTION = INDEX.partition("\n## What can be proved\n")[2]
PROVED = [
    (proof.replace("_proof", ""), proof, lemmas)
    for proof, lemmas in re.findall(r"^\| \[(\w+\.py)\]\(\S+\) \| (\d+) \|$", SECTION, re.MULTILINE)
]
REFUSED = [
    (spec, construct)
    for specs, construct in re.findall(r"^\| (`.+?) \| (.+?) \| .+ \|$", SECTION, re.MULTILINE)
    for spec in re.findall(r"\w+\.py", specs)
]
ACCEPTED = re.search(r"`prove` accepts `(\S+)` and `(\S+)`", SECTION).groups()
PROOFS = {spec: proof for spec, proof, _ in PROVED}


def lemmas_of(proof: str) -> list[str]:
    return [found.name for found in example(proof).ir.properties if found.topic]


def test_the_table_has_each_spec_and_each_proof_once():
    listed = [*PROOFS, *PROOFS.values(), *(spec for spec, _ in REFUSED), *ACCEPTED]
    assert sorted(listed) == sorted(path.name for path in CLASSICS)
    assert (len(SPECS), len(PROOFS)) == (11, 4)
    assert "All eleven can be checked, and four " in INDEX


@pytest.mark.parametrize(("spec", "proof", "lemmas"), PROVED)
def test_a_proof_adds_only_lemmas_to_its_spec(spec, proof, lemmas):
    extended, original = example(proof), example(spec)
    assert extended.__bases__ == (original,)
    for part in ("variables", "init", "actions"):
        assert getattr(extended.ir, part) == getattr(original.ir, part)
    assert {p for p in extended.ir.properties if not p.topic} == set(original.ir.properties)
    assert len(lemmas_of(proof)) == int(lemmas)
    assert spec in STATES


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_command_of_the_index_proves(monkeypatch, capsys):
    (path,) = re.findall(r"^ionian prove (\S+)$", INDEX, flags=re.MULTILINE)
    monkeypatch.chdir(FOLDER.parents[1])
    assert run(["prove", path, "--workers", "1"]) == 0
    assert "\nPROVED  the properties hold for any number of clients" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("spec", PROOFS)
@pytest.mark.usefixtures("brief_cross_check")
def test_each_proof_shows_every_invariant(spec):
    report = assert_proved(example(PROOFS[spec])).report
    names = ", ".join(found.name for found in example(spec).ir.safety_properties)
    assert f"\nchecked: {names}\n" in report


@pytest.mark.slow
@pytest.mark.parametrize(
    "spec", [s if "fenced" in s else pytest.param(s, marks=pytest.mark.long) for s in PROOFS]
)
def test_proof_hints_are_recorded_and_explain_each_property(spec, tmp_path, capsys):
    shutil.copy(FOLDER / spec, tmp_path)
    proof = shutil.copy(FOLDER / PROOFS[spec], tmp_path)
    names = [found.name for found in example(PROOFS[spec]).ir.safety_properties]
    assert run(["why", names[0], "--spec", proof, "--full"]) == 0
    proof_hints.main([proof, "--seconds", "1"], standalone_mode=False)
    assert re.search(r": (\d+) of \1 obligations proved", capsys.readouterr().out)
    for name in names:
        assert run(["why", name, "--spec", proof, "--full"]) == 0
        assert name in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("spec", [spec for spec, _ in REFUSED])
def test_the_others_get_no_proof_hints_and_no_explanation(spec, tmp_path, capsys):
    path = shutil.copy(FOLDER / spec, tmp_path)
    assert run(["why", example(spec).ir.properties[0].name, "--spec", path, "--full"]) == 2
    with pytest.raises(SystemExit, match="2"):
        proof_hints.main([path])
    assert capsys.readouterr().err.count("support this in a fixed scope") == 2
    assert not list(tmp_path.glob("*.json"))


@pytest.mark.long
@pytest.mark.parametrize(
    "variant", sorted(FOLDER.parent.glob("variants/*.py")), ids=lambda p: p.name
)
def test_a_variant_gets_proof_hints_and_an_explanation(variant, tmp_path, capsys):
    path = shutil.copy(variant, tmp_path)
    proof_hints.main([path, "--seconds", "1"], standalone_mode=False)
    assert run(["why", "agreement", "--spec", path, "--full"]) == (
        3 if "careless" in variant.name else 0
    )
    assert "proposals_are_safe" in capsys.readouterr().out


@pytest.mark.slow
def test_an_inherited_hint_hides_no_obligation_that_was_recorded_as_open(tmp_path, capsys):
    path = Path(shutil.copy(FOLDER.parent / "variants/careless_paxos.py", tmp_path))
    is_open = {"action": "phase_2a", "lemma": "proposals_are_safe", "result": "unknown"}
    hints = {"obligations": [is_open | {"seconds": 0, "support": []}]}
    for kind, content in {"hints": hints, "steps": {"steps": []}}.items():
        text = json.dumps({"protocol": "CarelessPaxos"} | content)
        path.with_suffix(f".{kind}.json").write_text(text)
    assert run(["why", "agreement", "--spec", str(path), "--full", "--timeout", "1"]) == 3
    assert "phase_2a/proposals_are_safe" in capsys.readouterr().out


@pytest.mark.parametrize("spec", ACCEPTED)
def test_those_without_lemmas_are_accepted(spec):
    check_provable(provable_part(lambda: example(spec)))


@pytest.mark.parametrize(("spec", "construct"), REFUSED)
def test_the_others_are_refused_for_the_reason_given(spec, construct, capsys):
    assert run(["prove", str(FOLDER / spec)]) == 2
    error = " ".join(capsys.readouterr().err.split())
    assert re.search(rf"{spec}:\d+:\d+: `prove` cannot translate {re.escape(construct)} for", error)


@pytest.mark.long
@pytest.mark.parametrize(("spec", "rule"), [(s, rule) for s, rule, _ in REMOVALS if s in PROOFS])
def test_a_proof_fails_without_each_rule(spec, rule):
    assert prove(example(PROOFS[spec]), without=rule, timeout=4).verdict == "not_proved"


@pytest.mark.long
@pytest.mark.parametrize("proof", PROOFS.values())
def test_a_proof_needs_each_lemma(proof, monkeypatch):
    protocol = example(proof)
    whole = protocol.ir
    for name in lemmas_of(proof):
        others = tuple(found for found in whole.properties if found.name != name)
        monkeypatch.setattr(protocol, "ir", replace(whole, properties=others))
        assert prove(protocol, timeout=4).verdict == "not_proved", name
