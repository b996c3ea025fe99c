"""A process gets as many open files as it needs, or as the system grants."""

import pytest

from ionian.platforms import open_files

pytestmark = pytest.mark.needs("limits")
INFINITE = open_files.resource.RLIM_INFINITY


@pytest.mark.parametrize(
    ("soft", "hard", "kernel", "expected"),
    [
        (1024, 500_000, 500_000, 20_000),
        (1024, 4096, 500_000, 4096),
        (256, INFINITE, 24_576, 20_000),
        (256, INFINITE, 10_240, 256),
        (65_536, INFINITE, 500_000, 65_536),
        (INFINITE, INFINITE, 0, INFINITE),
    ],
)
def test_the_limit_rises_as_far_as_needed_and_allowed(monkeypatch, soft, hard, kernel, expected):
    limits = [soft, hard]

    def setrlimit(_, new):
        if not 0 <= new[0] <= kernel:
            raise ValueError("current limit exceeds maximum limit")
        limits[:] = new

    monkeypatch.setattr(open_files.resource, "getrlimit", lambda _: tuple(limits))
    monkeypatch.setattr(open_files.resource, "setrlimit", setrlimit)
    assert open_files.request(20_000) == (expected if 0 < expected < 20_000 else 20_000)
    assert limits == [expected, hard]
