"""The most memory that a new process has held."""

MOST = """
import re, sys
from pathlib import Path
def most():
    if sys.platform == "linux":  # where `ru_maxrss` also counts the parent, \
as it was when this process began
        return int(re.search(r"VmHWM:\\s*(\\d+)", Path("/proc/self/status").read_text())[1]) * 1024
    if sys.platform == "win32":
        import psutil
        return psutil.Process().memory_info().peak_wset
    import resource
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
"""
"""Python text that defines `most()`, in bytes."""
