"""The benchmark of `ionian serve` runs, and each row has a figure for both servers."""

import re
import shutil
import sys

import pytest

from benchmarks.page import call
from tests.service.etcd.clients import needs_etcd

pytestmark = pytest.mark.needs("replicas")


@needs_etcd
@pytest.mark.skipif(not shutil.which("h2load"), reason="on Debian: apt-get install nghttp2-client")
@pytest.mark.long
def test_a_quick_run():
    section = call([sys.executable, "-m", "benchmarks.serve", "--quick"], limit=600).partition(
        "## Serving etcd's API"
    )[2]
    assert len(re.findall(r"\| [\d,.]+ \| [\d,.]+ \|", section)) == 9
