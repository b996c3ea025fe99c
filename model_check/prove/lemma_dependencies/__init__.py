"""Which lemma needs which others, and why."""
