"""Bundles your scripts, CPython for WASI and its standard library into one program that `sim` can run as a node.

The files are stored in custom sections of the WebAssembly module, so the program's hash covers them.
"""

import argparse
import importlib.util
import marshal
import sys
from pathlib import Path

# These folders make up most of the standard library's size, and a node does not need them.
LEFT_OUT = {"__pycache__", "ensurepip", "idlelib", "lib2to3", "pydoc_data", "site-packages", "test", "tests", "tkinter"}


def number(value):
    """Encodes a length as LEB128, the integer format of WebAssembly."""
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + number(value >> 7)


def section(name, data):
    name = name.encode()
    head = number(len(name)) + name
    return b"\0" + number(len(head) + len(data)) + head + data


def is_own(library):
    """Whether the running Python has the same version as the library, so that their bytecode is compatible."""
    return library.name == "python%d.%d" % sys.version_info[:2]


def module(library, path, file):
    """Packs a module, as bytecode if possible. Otherwise a node has to compile it every time it starts."""
    data = file.read_bytes()
    if is_own(library):
        code = compile(data, file.name, "exec", dont_inherit=True)
        path, data = path + "c", importlib.util.MAGIC_NUMBER + bytes(12) + marshal.dumps(code)
    return section("sim:file:" + path, data)


def library(folder):
    if not is_own(folder):
        print(f"Nodes start several times as fast if {folder.name} runs this script.", file=sys.stderr)
    for file in sorted(folder.rglob("*.py")):
        below = file.relative_to(folder)
        if not LEFT_OUT.intersection(below.parts):
            yield module(folder, f"lib/{folder.name}/{below.as_posix()}", file)


def command(*arguments):
    """Returns the sections that set the interpreter's environment and arguments."""
    # -B: do not write bytecode to the node's disk. -S: do not search for installed packages.
    arguments = [section("sim:arg", it.encode()) for it in ["-B", "-S", *arguments]]
    return [section("sim:env", b"PYTHONHOME=/"), *arguments]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("python", type=Path, help="CPython for WASI, such as python.wasm")
    parser.add_argument("library", type=Path, help="its standard library, such as lib/python3.11")
    parser.add_argument("scripts", type=Path, nargs="+", help="the script of the node, and the modules that it imports")
    parser.add_argument("-o", "--output", type=Path, required=True, help="the program")
    given = parser.parse_args()
    if not (given.library / "os.py").is_file():
        parser.error(f"{given.library} has no os.py; name the folder of the standard library, such as lib/python3.11")
    try:
        parts = [given.python.read_bytes(), *library(given.library.resolve())]
        if not parts[0].startswith(b"\0asm"):
            parser.error(f"{given.python} is not WebAssembly; pass a CPython that was built for WASI")
        parts += [section("sim:file:node/" + script.name, script.read_bytes()) for script in given.scripts]
        parts += command("/node/" + given.scripts[0].name)
        given.output.write_bytes(b"".join(parts))
    except OSError as error:
        parser.error(str(error))


if __name__ == "__main__":
    main()
