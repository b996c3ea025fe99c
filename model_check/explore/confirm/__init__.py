"""The last stage: CPython replays a violation, and the result is built."""
