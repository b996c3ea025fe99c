"""What CPython needs to run a spec."""
