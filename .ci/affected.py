"""Prints what a change to the files on standard input can affect: affected.py packages|protocols"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from functools import cache

METADATA = json.loads(subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version=1"]))
DEPENDENCIES = {it["name"]: it["dependencies"] for it in METADATA["packages"]}
FOLDERS = {str(it["name"]): os.path.relpath(os.path.dirname(it["manifest_path"])) for it in METADATA["packages"]}
PROTOCOLS = {name: {os.path.basename(it)} for name, it in FOLDERS.items() if it.startswith("protocols/crates/")}
PROTOCOLS["sim-programs"] = {"maelstrom", "linux"}
ALL_PROTOCOLS = {protocol for names in PROTOCOLS.values() for protocol in names}
# Views and commands treat all protocols alike, and the whole ledger takes about eight CPU minutes without optimisation.
SAMPLE = {"bracha", "maelstrom", "raft"}
OTHER_WORKSPACES = r"runner/(tokio/(?!system/)|fuzz/)|protocols/libraries/|sim-core/(serve|benches/(peers|stateright))/"


def users(packages: set[str], in_tests: bool = False) -> set[str]:
    """Returns these packages and those that depend on one of them directly."""
    return packages | {
        name
        for name, dependencies in DEPENDENCIES.items()
        if any(it["name"] in packages and (in_tests or it["kind"] != "dev") for it in dependencies)
    }


def owner_of(path: str) -> str | None:
    owners = [name for name, folder in FOLDERS.items() if path.startswith(f"{folder}/")]
    if not owners or re.match(OTHER_WORKSPACES, path):
        return None
    return max(owners, key=lambda name: len(FOLDERS[name]))


@cache
def readers(folder: str) -> set[str]:
    """Returns the packages that reach a top-level folder by a relative path, of which Cargo knows nothing."""
    search = ["git", "grep", "-lF", f"../{folder}", "--", "*.rs"]
    files = subprocess.run(search, capture_output=True, text=True, check=False).stdout.splitlines()
    return {owner for owner in map(owner_of, files) if owner}


def affected(path: str) -> tuple[set[str], set[str]]:
    """Returns the packages whose tests, and the protocols whose rows in the ledger, can depend on a file."""
    if path in ("Cargo.toml", "Cargo.lock") or path.startswith(".cargo/"):
        return set(FOLDERS), ALL_PROTOCOLS
    owner = owner_of(path)
    if owner is None:
        return readers("docs") if path.startswith("docs/") else set(), set()
    folder = os.path.relpath(path, FOLDERS[owner]).split("/")[0]
    if folder in ("tests", "benches"):
        return {owner}, ALL_PROTOCOLS if re.match("runner/tests/(scenarios/)?ledger", path) else set()

    rebuilt = {owner}
    while users(rebuilt) != rebuilt:
        rebuilt = users(rebuilt)
    if owner == "sim-scenarios" and folder in ALL_PROTOCOLS:
        protocols = {folder} | declared_protocols(path)
    elif owner in ("sim-view", "sim-runner-lib"):
        protocols = SAMPLE
    elif "sim-runner-lib" in rebuilt or owner in ("sim-runner", "sim-protocols", "sim-scenarios"):
        protocols = ALL_PROTOCOLS
    else:
        protocols = {protocol for name in rebuilt for protocol in PROTOCOLS.get(name, ())}
    return users(rebuilt, in_tests=True) | (readers("scenarios") if owner == "sim-scenarios" else set()), protocols


def declared_protocols(scenario: str) -> set[str]:
    if not os.path.isfile(scenario):
        return set()
    with open(scenario, encoding="utf-8") as file:
        return set(re.findall(r"^protocol: (\w+)", file.read(), re.MULTILINE))


if __name__ == "__main__":
    column = ["packages", "protocols"].index(sys.argv[1])
    print(*sorted({name for path in sys.stdin.read().splitlines() for name in affected(path)[column]}))
