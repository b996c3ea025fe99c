name: CI
on: [push, pull_request]
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: | # the last one is the default; .ci/newest-python finds the other
            3.x
            3.11
          check-latest: true
      - run: sudo --preserve-env=PATH .ci/run
  # The newest Python has other stubs, and gets newer packages.
  newest-python:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.x"
          check-latest: true
      - run: pip install -e '.[test]'
      - run: mypy --strict
      - run: ionian check docs/lock_service.py
