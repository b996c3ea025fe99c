"""The tutorial "Change the protocol", followed in a copy of `impl` and of its example."""

import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest

from tests.conformance.mutants.catalogue import REPOSITORY
from tests.docs.pages import assert_shown, section, text_of, transcripts

TUTORIAL = "tutorials/change-the-protocol.md"
EXAMPLE = "examples/follower_commit"
OF_PAXOS = "examples/first_ballot"
PAXOS, RAFT = (section(TUTORIAL, title) for title in re.findall(r"\n## (.*)", text_of(TUTORIAL)))
STATUS = {"VIOLATED": 1, "REFUTED": 1}
ON_THE_SPEC = ("check", "prove examples")

pytestmark = pytest.mark.inside  # the patch quotes the core


def git_apply(folder, *options, example=EXAMPLE):
    """The temporary folder may be within a repository, to which git would refer the paths."""
    if not shutil.which("git"):
        pytest.skip("install git")
    environment = os.environ | {"GIT_CEILING_DIRECTORIES": str(folder.parent)}
    patch = f"{example}/code.patch"
    command = ["git", "apply", *options, patch]
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, check=False)
    if done.returncode:
        fix = f"make its change by hand in a clean checkout, and run `git diff impl > {patch}`"
        pytest.fail(f"{patch} does not fit the core; {fix}\n{done.stderr.decode()}", pytrace=False)
    return done.stdout.decode()


@pytest.fixture
def clone(tmp_path):
    for folder in ("impl", EXAMPLE, OF_PAXOS):
        ignored = shutil.ignore_patterns("__pycache__")
        shutil.copytree(REPOSITORY / folder, tmp_path / folder, ignore=ignored)
    return tmp_path


def ionian(clone, command):
    environment = os.environ | {
        "PYTHONPATH": f"{clone}{os.pathsep}{REPOSITORY}",
        "IONIAN_CACHE_DIR": str(clone / "cache"),
        "COLUMNS": "80",
    }
    words = [sys.executable, "-m", "ionian", *shlex.split(command)]
    return subprocess.run(
        words, cwd=clone, env=environment, capture_output=True, encoding="utf-8", check=False
    )


def test_the_patch_applies_and_touches_only_the_core(clone):
    files = [line.split("\t")[2] for line in git_apply(clone, "--numstat").splitlines()]
    assert files
    assert all(file.startswith("impl/raft/") for file in files)
    git_apply(clone)
    assert "follower_commit" in (clone / "impl/raft/config.py").read_text(encoding="utf-8")
    git_apply(clone, "-R")
    assert "follower_commit" not in (clone / "impl/raft/config.py").read_text(encoding="utf-8")


def test_the_patch_of_paxos_applies_and_adds_three_lines(clone):
    assert git_apply(clone, "--numstat", example=OF_PAXOS) == "4\t1\timpl/paxos/proposer.py\n"
    git_apply(clone, example=OF_PAXOS)


@pytest.mark.parametrize(
    ("example", "part", "count"), [(OF_PAXOS, PAXOS, 1), (EXAMPLE, RAFT, 5)], ids=["paxos", "raft"]
)
def test_the_page_quotes_the_variant_without_its_comments(example, part, count):
    source = (REPOSITORY / example / "variant.py").read_text(encoding="utf-8")
    code = re.sub(r'""".*?"""|#[^\n]*', "", source, flags=re.DOTALL)
    blocks = re.findall(r"```python\n(.*?)```", part, flags=re.DOTALL)
    assert len(blocks) == count
    for block in blocks:
        assert " ".join(block.split()) in " ".join(code.split())


def inject_the_bug(file, part, command):
    """Make the edit that the page shows last before a command."""
    before = part.partition(f"$ ionian {command}\n")[0]
    lines = re.findall(r"```diff\n(.*?)```", before, flags=re.DOTALL)[-1].splitlines(keepends=True)
    old, new = ("".join(line[1:] for line in lines if line[0] != sign) for sign in "+-")
    source = file.read_text(encoding="utf-8")
    assert source.count(old) == 1
    file.write_text(source.replace(old, new), encoding="utf-8")


def _case(command, shown):
    """CI follows the part about Paxos, except for its long proof."""
    is_quick = OF_PAXOS in command and not shown.startswith("PROVED  impl")
    return pytest.param(
        command, shown, id=command, marks=pytest.mark.slow if is_quick else pytest.mark.long
    )


@pytest.mark.parametrize(("command", "shown"), [_case(*pair) for pair in transcripts(TUTORIAL)])
def test_a_command_prints_what_is_shown(command, shown, clone):
    is_of_paxos = OF_PAXOS in command
    if not command.startswith(ON_THE_SPEC):
        git_apply(clone, example=OF_PAXOS if is_of_paxos else EXAMPLE)
    if "--call" in command:
        file = "impl/paxos/proposer.py" if is_of_paxos else "impl/raft/state.py"
        inject_the_bug(clone / file, PAXOS if is_of_paxos else RAFT, command)
    elif is_of_paxos and "VIOLATED" in shown:
        inject_the_bug(clone / OF_PAXOS / "variant.py", PAXOS, command)
    done = ionian(clone, command)
    assert_shown(shown, done.stdout)
    assert done.returncode == sum(status for word, status in STATUS.items() if word in shown)


@pytest.mark.long
def test_without_its_variant_or_a_function_the_code_diverges(clone):
    git_apply(clone)
    command = "refine impl raft --set follower_commit=true --nodes 3 --seed 2"
    assert "does not follow deployed_raft.py" in ionian(clone, command).stdout
    file = clone / EXAMPLE / "variant.py"
    source = file.read_text(encoding="utf-8")
    file.write_text(source.replace('@explains("commit_index")', ""), encoding="utf-8")
    printed = " ".join(ionian(clone, f"{command} --variant {EXAMPLE}/variant.py").stdout.split())
    assert '@explains("commit_index") def follower_commit(node, spec):' in printed
    assert "or the mapping misses follower_commit" in printed


@pytest.mark.long
def test_a_comparison_with_the_revision_uses_the_variant(clone):
    """Only the variant explains these runs. An edit of it must not find them in the cache."""
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com"]
    git_apply(clone, example=OF_PAXOS)
    for words in (["init", "-q"], ["add", "impl"], ["commit", "-q", "-m", "Skip phase 1"]):
        subprocess.run([*git, *words], cwd=clone, check=True)
    command = "refine impl paxos --against HEAD --nodes 3 --seeds 1"
    command += f" --variant {OF_PAXOS}/variant.py"
    done = ionian(clone, command)
    assert (done.returncode, "proved for" in done.stdout) == (0, True), done.stdout
    file = clone / OF_PAXOS / "variant.py"
    source = file.read_text(encoding="utf-8")
    file.write_text(source.replace("if b == 0:", "if b == 1:"), encoding="utf-8")
    done = ionian(clone, command)
    assert (done.returncode, "DIVERGES" in done.stdout) == (1, True), done.stdout
