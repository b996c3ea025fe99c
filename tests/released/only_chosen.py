"""A plugin for `earlier_tests.py`, which keeps only the tests that `chosen-tests.txt` names.

pytest gets whole files. Given a single test of a file that fails to import, it would run nothing.
"""

LISTING = "chosen-tests.txt"


def pytest_collection_modifyitems(config, items):
    chosen = set((config.rootpath / LISTING).read_text(encoding="utf-8").splitlines())

    def is_chosen(item):
        parts = item.nodeid.partition("[")[0].split("::")
        return any("::".join(parts[:length]) in chosen for length in range(1, len(parts) + 1))

    items[:] = filter(is_chosen, items)
