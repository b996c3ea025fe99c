name: Long tests
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    env:
      IONIAN_SEED: ${{ github.run_number }} # new seeds in each run, and the same in a repeated one
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # The last lines of its output are the commands that repeat the failures.
      - run: sudo env "PATH=$PATH" "IONIAN_SEED=$IONIAN_SEED" .ci/nightly --minutes 280
