"""The most memory that a new process has held."""

MOST = """
import re, resource, sys
from pathlib import Path
def most():
    if sys.platform == "linux":  # where `ru_maxrss` also counts the parent, \
as it was when this process began
        return int(re.search(r"VmHWM:\\s*(\\d+)", Path("/proc/self/status").read_text())[1]) * 1024
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
"""
"""Python text that defines `most()`, in bytes."""
