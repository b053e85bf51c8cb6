"""Joins solution.py and node.py into the script target/solution, which `sim learn` runs as a Linux program."""

import sys
import traceback
from pathlib import Path

# One file, so that its hash identifies the solution. `-IS` starts sooner, and hides installed packages, as WASI does.
SCRIPT = """\
#!{python}
import sys

SOURCES = {sources!a}


class Finder:
    def find_spec(self, name, *_):
        return type(sys.__spec__)(name, self) if name in SOURCES else None

    def create_module(self, spec):
        return None

    def exec_module(self, module):
        exec(compile(SOURCES[module.__name__], module.__name__ + ".py", "exec"), module.__dict__)


sys.meta_path.insert(0, Finder())
import node

node.main()
"""


def main() -> None:
    sources = {name: Path(f"{name}.py").read_bytes() for name in ["node", "solution"]}
    try:
        for name, source in sources.items():
            compile(source, f"{name}.py", "exec")
    except (SyntaxError, ValueError) as error:
        sys.exit("".join(traceback.format_exception_only(type(error), error)))
    # The first line of a script cannot quote a space.
    python = "/usr/bin/env -S python3" if " " in sys.executable else sys.executable
    unfinished = Path("target/solution.new")
    unfinished.parent.mkdir(exist_ok=True)
    unfinished.write_text(SCRIPT.format(python=f"{python} -IS", sources=sources), encoding="utf-8")
    unfinished.replace("target/solution")


main()
