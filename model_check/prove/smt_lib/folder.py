"""Writes the queries of a proof and their index into a folder, which may have other files too.

- `ACTION.LEMMA.N.smt2` is the query for path N through an action, counted from 0. As the action,
  `init` means the initial states, and `implied` a consequence of the lemmas. As the lemma,
  `defined` is the claim that every expression has a value.
- `ACTION.impossible-path.N.smt2` shows that the conditions of a path contradict each other.
- `index.md` lists them. If the user has a file of that name, it is `index-of-queries.md`.
"""

import re
from dataclasses import replace
from pathlib import Path

from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.smt_lib.index import FIRST_LINE, NOT_WHOLE, index_of, is_a_part
from ionian.model_check.prove.smt_lib.query_files import SIGNATURE, QueryFiles
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.files import write_file
from ionian.platforms.overwriting import OutputKind
from ionian.platforms.own_files import FileKind
from ionian.spec.language import IonianError

_WITHOUT_COMMENTS = r"\(set-logic ALL\)\n; benchmark generated"
"""How the queries of earlier releases begin."""
_QUERY = FileKind(beginning=rf"; Claim: .*\n(;.*\n)*; {SIGNATURE}|{_WITHOUT_COMMENTS}".encode())
_OUTDATED = replace(_QUERY, name=r"\w+\.[\w-]+\.\d+\.smt2")
"""A query under another name is a copy that the user has made."""
_INDEX = FileKind(beginning=re.escape(FIRST_LINE).encode())
_INDEX_OF_A_PART = FileKind(beginning=rb"(?s).*" + re.escape(NOT_WHOLE).encode())
_FIX = "move that file, or name another folder with --smt"


@exclusive
def write_queries(proof: Proof, folder: Path) -> Path:
    """Write each query of each obligation as `ACTION.LEMMA.PATH.smt2`. Returns the index.

    Ionian's other queries in the folder are deleted, because a second solver would count them.
    Raises IonianError, before it writes anything, if that would replace a file of the user's,
    or the queries of a whole proof by some of them.
    """
    queries = QueryFiles(proof.protocol, proof.without)
    files = list(queries.of_all(proof.outcomes))
    index = folder / "index.md"
    if not _INDEX.may_replace(index):
        index = folder / "index-of-queries.md"
    OutputKind("an index", _INDEX.includes).check(index, "--smt", _FIX)
    for file in files:
        OutputKind("a query", _QUERY.includes).check(folder / file.name, "--smt", _FIX)
    written = {file.name for file in files}
    others = sorted(path for path in folder.glob("*.smt2") if path.name not in written)
    outdated = list(filter(_OUTDATED.includes, others))
    if outdated and is_a_part(proof) and not _INDEX_OF_A_PART.includes(index):
        problem = f"{folder} has the queries of a whole proof, and these are only some"
        raise IonianError(f"{problem}; name another folder with --smt")
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise IonianError(f"{folder}: cannot be written: {error.strerror}") from None
    for file in files:
        write_file(folder / file.name, file.text)
    for query in outdated:
        query.unlink()
    left = [path.name for path in others if path.exists()]
    write_file(index, index_of(proof, queries.encoding, files, left))
    return index
