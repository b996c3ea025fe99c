"""Why Multi-Paxos is safe (`proof.py`), and chooses a value for each slot (`liveness.py`)."""
