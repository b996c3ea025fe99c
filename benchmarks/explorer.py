"""What a step in the explorer costs, in processor time: `python -m benchmarks.explorer`.

It follows random runs of Raft in the default scope, and needs Chromium.
"""

from __future__ import annotations

import os
import random
import re
import shutil
import statistics
import subprocess
import sys
import time

import psutil
from playwright.sync_api import Page, sync_playwright

from benchmarks.page import ROOT, print_targets, target
from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.view import view
from spec.raft import Raft

TARGET_MS = 100
RUNS = 4
CLICKS = 60
_NEXT_FRAME = "new Promise((done) => requestAnimationFrame(() => setTimeout(done)))"


def views() -> list[float]:
    """The milliseconds in which the server describes each state, the better of two tries."""
    behaviours, times = Behaviours(Raft()), []
    for seed in range(RUNS):
        address, chance = Address.of(behaviours.usual), random.Random(seed)
        found = view(behaviours, address)
        while found["possible"]:
            address = address.take(chance.choice(found["possible"]).move)
            tries = []
            for _ in range(2):
                began = time.process_time()
                found = view(behaviours, address)
                tries.append(time.process_time() - began)
            times.append(1000 * min(tries))
    return times


def clicks(page: Page, server: psutil.Process) -> list[float]:
    """The milliseconds of the server, and of the page's thread up to its next frame."""
    tools = page.context.new_cdp_session(page)
    tools.send("Performance.enable", {"timeDomain": "threadTicks"})

    def spent() -> float:
        page.evaluate(_NEXT_FRAME)
        metrics = {m["name"]: m["value"] for m in tools.send("Performance.getMetrics")["metrics"]}
        used = server.cpu_times()
        return used.user + used.system + float(metrics["TaskDuration"])

    chance, times = random.Random(0), []
    for _ in range(CLICKS):
        steps = page.locator("a.step").all() or [page.get_by_role("link", name="Start", exact=True)]
        before = spent()
        with page.expect_navigation():
            chance.choice(steps).dispatch_event("click")
        times.append(1000 * (spent() - before))
    return times


def in_browser(chromium: str) -> list[float]:
    """Start the explorer and a browser, and time the clicks."""
    command = [sys.executable, "-u", "-m", "ionian", "explore", "raft"]
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True) as server:
        try:
            assert server.stdout is not None
            (url,) = re.findall(r"http://\S+", server.stdout.readline())
            with sync_playwright() as playwright:
                # As root, Chromium starts only without its sandbox.
                sandbox = os.geteuid() != 0
                browser = playwright.chromium.launch(executable_path=chromium, chromium_sandbox=sandbox)
                page = browser.new_page()
                page.goto(url)
                return clicks(page, psutil.Process(server.pid))
        finally:
            server.terminate()


def main() -> int:
    """Print both figures beside their target."""
    names = ("chromium", "chromium-browser", "google-chrome")
    chromium = next(filter(None, map(shutil.which, names)), None)
    if chromium is None:
        print("error: no Chromium on PATH; on Debian: apt-get install chromium", file=sys.stderr)
        return 2
    described = views()
    figures = {
        f"the server's view, slowest of {len(described)}": max(described),
        "a click, 95th percentile": statistics.quantiles(in_browser(chromium), n=20)[-1],
    }
    rows = [(what, f"{ms:.0f} ms", ms < TARGET_MS) for what, ms in figures.items()]
    print_targets(target(f"a step within {TARGET_MS} ms", rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
