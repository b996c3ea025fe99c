"""Generates runs. Each event is a method call on a cluster, so every run can be replayed.

- `system.py` describes a system under test, and `draws.py` draws the schedules of its random runs.
- `families.py` has a method for each family of runs, and `runs.py` plans those of a seed.
- `execution.py` executes one run, and `outcome.py` has the result.
- `scenario_settings.py` gives a scripted run its own settings.
- `quick_runs.py` lists the runs of the short test. `edited_log.py` tells when it has more.
- `consequences.py` continues a run from a broken promise, to see whether the cluster gets stuck.
- `option_values.py` draws the options of features, and records the values of all options.
- `arguments.py` names the other arguments of a core that the runs have not varied.
- `cluster.py` is the cluster, and `replay.py` replays and prints its calls.
- `log_cluster.py` adds an event for Raft and Multi-Paxos.
- `log_driver.py` tests their logs without a cluster.
- `random_runs/` is the generator of random runs, and `run_data/` draws their commands and numbers.
- `extras/` adds all other options and calls to a share of each family of runs.
- `contract.py`, `first_attempt.py` and `resource_use.py` are scripted runs, which only seeds 0 and
  1 have. They check what the spec does not: the limits of the Config, a quick recovery from one
  fault, and traffic and memory.
- `recovery/` disturbs a cluster under load, on links with a capacity.
- `failing_calls.py` lets the storage and the clock of a node fail.
- `even_timeouts.py` checks the distribution of election timeouts.
- `duel.py` is a scripted run for both kinds of Paxos.
- `worst_case_caller.py` has callers and storages that do all that their contracts permit.
- `freedoms.py` has scripted runs for what else they permit.
- `enabled_logging.py` turns all logging on, in some runs of code that logs.
- `compared_machine.py` checks a user's state machine in a run, and `narration.py` describes it.
- `limits.py` lowers limits in the code, such as a batch size. `large_numbers.py` finds them.
- `two_clusters.py` provokes bugs with state outside the nodes, and `global_state.py` detects it.
"""
