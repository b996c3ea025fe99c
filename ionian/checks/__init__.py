"""Runs whole checks: it joins the engines and the tests with the proofs, and prints nothing.

`check_spec` is the only function that decides which scopes a spec gets, whether it is proved and
walked, and what the verdict is. The command `check`, its questions, `assert_holds` and `break` only
build a request for it. So they cannot disagree.

- `check_spec.py`: that function, with the order of its stages.
- `request.py`, `listener.py`: what a caller asks for, and how it learns of the progress.
- `stages.py`: the stages, the kinds of outcome, and the table that gives the status. Start here.
- `findings.py`, `outcomes.py`: the evidence that the stages collect, and the outcome of each.
- `conclusion.py`: the verdict from these outcomes, and its caveats.
- `result.py`: the frozen verdict, and its JSON.
- `searches.py`: the searches of one scope, of the spec's list, and with other switches.
- `scope_search.py`: one of these searches as a job.
- `jobs.py`: runs the scopes, the proof and the recovery side by side.
- `job_process.py`, `spec_pickling.py`: a process for jobs, and how specs and runs get there.
- `proof.py`: the proof as a job, and the cache of its outcome.
- `proof_inputs.py`: the key of that cache.
- `recovery.py`: when a check also asks whether the cluster can always recover.
- `liveness.py`: tests a variant with the liveness theorems of its parent.
- `required_proofs.py`: the properties whose proof a spec must not lose.
- `questions.py`: reads a check as the answer to `--witness` or `--invariant`; also `reach`.
- `rule_removal.py`: the verdict of `break`.
- `code_proofs.py`: `prove impl`. It loads `proofs/code/` late, because a refactor may break that.
- `proof_readers.py`: lends the invariant and the view of that proof to the refinement tests.
- `refactors/`: `refine impl --against`, which joins the refinement tests with that proof.
- `grading/`: runs the grader of the labs on the work of a class.
"""
