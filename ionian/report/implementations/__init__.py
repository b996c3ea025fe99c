"""The reports on refinement tests, traces, histories and simulated clusters."""
