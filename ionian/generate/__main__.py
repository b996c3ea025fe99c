"""`python -m ionian.generate` rewrites all generated pages of a clone. It runs no solver."""

from ionian.generate import chapters, commands, lemma_pages, parts, proof_scopes

if __name__ == "__main__":
    commands.main()
    lemma_pages.main()
    chapters.main()
    proof_scopes.main()
    parts.main()
