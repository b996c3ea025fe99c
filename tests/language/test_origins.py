"""A copy of a rewritten tree gets the same conversions as the tree itself."""

import ast
import re

from ionian.folders import source_of
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import expression


def sites(tree):
    return [Site.of(node) for node in ast.walk(tree) if isinstance(node, ast.expr)]


def test_the_nodes_of_a_template_stay_distinct_in_a_copy():
    tree = expression(ast.parse("x").body[0], "0 + 0")
    assert len(set(sites(tree))) == 3
    assert sites(copy_tree(tree)) == sites(tree)


def test_no_method_of_a_spec_is_copied_without_its_origins():
    language = source_of("ionian.language.protocol").resolve().parent
    files = [*language.rglob("*.py"), *(language.parent / "model_check").rglob("*.py")]
    plain_copy = re.compile(r"copy\.(deep)?copy\((\w+\.)*tree\)")
    assert [file for file in files if plain_copy.search(file.read_text("utf-8"))] == []
