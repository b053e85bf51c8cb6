#!/usr/bin/env python3
"""Packs the folder of a release as a Python wheel, so that pip, pipx and uv can install `sim` without Rust.

Usage: pack_wheel.py FOLDER VERSION PLATFORM OUTPUT_FOLDER

The format is https://packaging.python.org/en/latest/specifications/binary-distribution-format/.
"""

import base64
import hashlib
import stat
import sys
import zipfile
from pathlib import Path

SUMMARY = "A deterministic simulator for testing distributed systems"


def contents(folder: Path, stem: str, version: str, tag: str) -> dict[str, bytes]:
    """Returns the files of the wheel, apart from its record."""
    [binary] = folder.glob("sim*")
    licences = sorted([*folder.glob("LICENSE-*"), *folder.glob("licences/*")])
    metadata = ["Metadata-Version: 2.4", "Name: sim-runner", f"Version: {version}", f"Summary: {SUMMARY}"]
    metadata += ["License-Expression: MIT OR Apache-2.0", *(f"License-File: {path.name}" for path in licences)]
    wheel = ["Wheel-Version: 1.0", "Generator: sim", "Root-Is-Purelib: false", f"Tag: {tag}"]
    return {
        f"{stem}.data/scripts/{binary.name}": binary.read_bytes(),
        **{f"{stem}.dist-info/licenses/{path.name}": path.read_bytes() for path in licences},
        f"{stem}.dist-info/METADATA": text(metadata),
        f"{stem}.dist-info/WHEEL": text(wheel),
    }


def text(lines: list[str]) -> bytes:
    return "".join(f"{line}\n" for line in lines).encode()


def record_line(name: str, data: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
    return f"{name},sha256={digest},{len(data)}"


def main(folder: str, version: str, platform: str, output: str) -> None:
    stem, tag = f"sim_runner-{version}", f"py3-none-{platform}"
    files = contents(Path(folder), stem, version, tag)
    record = f"{stem}.dist-info/RECORD"
    files[record] = text([*(record_line(name, data) for name, data in files.items()), f"{record},,"])
    with zipfile.ZipFile(Path(output) / f"{stem}-{tag}.whl", "w") as wheel:
        for name, data in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (stat.S_IFREG | (0o755 if ".data/scripts/" in name else 0o644)) << 16
            wheel.writestr(entry, data, zipfile.ZIP_DEFLATED)


if __name__ == "__main__":
    main(*sys.argv[1:])
