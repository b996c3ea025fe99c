name: Refactor
on:
  pull_request:
    paths: ["impl/**"]
  push: # pull requests can read only the cache of their base branch
    branches: [main]
    paths: ["impl/**"]
permissions:
  contents: read
jobs:
  against:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        name: [raft, paxos, multi-paxos]
    env:
      # A pull request is checked out as a merge, whose first parent is its base.
      # After the first push or a forced one, the clone lacks the commit from before.
      BASE: ${{ github.event_name == 'push' && !github.event.created && !github.event.forced && github.event.before || 'HEAD^' }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/ionian/code-proofs
            ~/.cache/ionian/code-hints
          key: proofs-${{ matrix.name }}-${{ github.sha }}
          restore-keys: proofs-${{ matrix.name }}-
      - run: pip install -e .
      - run: ionian refine impl ${{ matrix.name }} --against "$BASE" --keep-proof
