"""Runs after a power cut. Standard input has the lines that save.py had printed."""

import sys

if saved := [int(line) for line in sys.stdin]:
    with open("state") as file:
        found = file.read()
    # The next version may have been complete without being reported.
    if found not in (str(saved[-1]), str(saved[-1] + 1)):
        sys.exit(f"version {saved[-1]} was saved, but the file contains {found!r}")
