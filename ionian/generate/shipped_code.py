"""Declares the cores and their proofs as shipped: `python -m ionian.generate.shipped_code`.

Run it for a release. `ionian prove impl` then warns only of later edits, and the short
refinement test takes its extra runs only after a later edit of a log.
"""

import json
from dataclasses import asdict

from ionian.checks.code_proofs import PROVABLE
from ionian.conformance.proof_sources import sources_of
from ionian.conformance.scenarios import edited_log
from ionian.generate.clone import require_clone
from ionian.model_check.prove_code.proving.edits import digests_of, record_of
from ionian.platforms.files import write_file


def main() -> None:
    """Write the record of each core."""
    require_clone()
    for name in PROVABLE:
        digests = asdict(digests_of(f"ionian.impl.{name}", sources_of(name)))
        write_file(record_of(name), json.dumps(digests, indent=1, sort_keys=True) + "\n")
    packages = ("ionian.impl.multi_paxos", "ionian.impl.raft")
    logs = {package: edited_log.digest_of_log(package) for package in packages}
    write_file(edited_log.RECORD, json.dumps(logs, indent=1) + "\n")


if __name__ == "__main__":
    main()
