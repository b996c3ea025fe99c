name: CI
on: [push, pull_request]
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90 # twice what two slow cores need, because some turns have a long test
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version: | # the last one is the default; .ci/newest-python finds the other
            3.x
            3.14
          check-latest: true
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: sudo env "PATH=$PATH" CI_REPORTS=build/reports .ci/run
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: test-reports
          path: build/reports
  # The two lines of the README's quick start, in each system's own shell.
  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: python3 -m venv .venv && .venv/bin/pip install -q --prefer-binary -e . && .venv/bin/ionian check raft
      - run: python3 -m venv .venv && .venv/bin/pip install -q --prefer-binary -e '.[test]' && .venv/bin/pytest
  windows:
    runs-on: windows-latest
    timeout-minutes: 45
    defaults:
      run:
        shell: powershell # 5.1, which every Windows has
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      # `py` would take the runner's newest Python.
      - run: Add-Content $env:GITHUB_ENV "PY_PYTHON=$(Get-Content .python-version)"
      - run: py -m venv .venv; .venv\Scripts\pip install -q --prefer-binary -e .; .venv\Scripts\ionian check raft
      - run: py -m venv .venv; .venv\Scripts\pip install -q --prefer-binary -e ".[test]"; .venv\Scripts\pytest
  # The newest Python has other stubs, and gets newer packages.
  newest-python:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version: "3.x"
          check-latest: true
      - run: pip install -e '.[test]'
      - run: mypy --strict
      - run: ionian check docs/lock_service.py
