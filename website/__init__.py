"""`python -m website` builds the manual, the chapters and the API reference as a site.

The pages stay plain Markdown, which also reads well in a clone and on GitHub. So all that Sphinx
needs beyond them is derived here. The site loads nothing from the network, and works from a folder.

- `pages.py`: which pages there are, their order, and their addresses on the site.
- `api.py`: the page with the docstrings of the public names.
- `conf.py`, `extension.py`: the settings of Sphinx, and the changes to each parsed page.
- `diagrams.py`, `static/`: draw the table of a run as a diagram.
- `tables.py`, `text_pictures.py`: let a wide table, and a picture made of characters, fit a phone.
- `options.py`, `static/search.js`: what the search finds, and in which order.
- `linked_files.py`: the source files and pictures to which the pages link.
- `link_check.py`: finds broken links in the finished site.
- `output.py`: replaces the last build, and keeps other files in its folder.
"""
