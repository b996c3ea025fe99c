"""docs/reference/performance.md describes each machine once."""

from benchmarks.page import PERFORMANCE, conditions, machine, today, with_section

PAGE = """# Figures

## Machines

- **A**: processor Abacus, Python 1.0.

## Sums

Machine A.
"""


def test_two_sections_share_one_description():
    page = with_section(PAGE, f"## Proofs\n\n{conditions(z3='5.0')}")
    page = with_section(page, f"## Runs\n\n{conditions()}")
    assert page.count(machine()["processor"]) == 1
    assert page.count("Machine B") == 2
    assert ", with z3 5.0.\n" in page


def test_a_machine_that_no_section_names_is_dropped():
    page = with_section(PAGE, f"## Sums\n\n{conditions()}")
    assert ("Abacus" in page, machine()["processor"] in page) == (False, True)


def test_a_page_without_the_list_keeps_the_description():
    assert conditions() in with_section("# Serve\n", f"## Speed\n\n{conditions()}")


def test_the_manual_describes_no_machine_in_a_section():
    opening, _ = conditions().split(today())
    assert opening not in PERFORMANCE.read_text(encoding="utf-8")
