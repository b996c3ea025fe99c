"""The commands that prove a spec or its code, and explain a proof."""
