"""Checks implementations against their specs.

`ionian refine impl` does so in random runs, and `ionian prove impl` by proof.

Nothing in `impl` knows the spec, and nothing in `model_check` knows the implementation. The mapping
between them knows both, so it stands here. It is a package, not a part of `tests/`, because the
installed command needs it.

`campaign.py` goes through the seeds. Three folders do its three jobs, for any protocol:

- `scenarios/` makes runs: random and scripted ones.
- `oracles/` judges each event by the spec, and each cluster by whether it serves its clients.
- `counterexamples/` shortens a run that fails, and says why it fails.

`raft/`, `paxos/` and `multi_paxos/` have what is special to a protocol, above all its mapping.
`code_proofs.py` loads the proofs in `proofs/code/` by name, because a refactor may break them.
`refactor_check/` checks a refactor against a git revision.
`own_raft/` runs a user's Raft.
"""

import time

from ionian.former.names import yield_name

yield_name(__name__)

IMPORTED_AT = time.time()
"""A file that was saved later may differ from the code that this process runs."""
