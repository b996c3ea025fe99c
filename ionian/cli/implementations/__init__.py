"""The commands that test and measure an implementation.

- `refine_impl.py`: `refine impl`, the refinement tests.
- `run_cluster.py`: `run`. `run_simulated.py` makes its default runs, and `run_real.py` those of
  `--real` and `--virtual`.
- `trace.py`, `linearize.py`: the commands that check recorded files.
- `latency.py`: `latency`.
- `lab.py`: `lab copy`, `lab grade` and `lab grade-all`, which runs `lab_grader.py` in a sandbox.
- `set_option.py`: `--set`, which `refine impl`, `run` and `latency` share.
- `variant_option.py`: `--variant`, which `refine impl` and `prove impl` share.
"""
