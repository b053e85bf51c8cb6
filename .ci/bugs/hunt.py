#!/usr/bin/env python3
"""Installs eight embedded stores, and repeats the search of results/new-bugs.md.

This needs Debian 12 with pip, micromamba and Cargo. The whole search takes about three CPU hours.
It exits with 1 if a known bug is missed, if a sweep that should pass fails, or if one is inconclusive.
"""

import argparse
import json
import os
import random
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

STARTER = Path(__file__).resolve().parents[2] / "runner/servers/stores"
WHEELS = {
    "duckdb": "duckdb==2.0.1",
    "ladybug": "ladybug==0.22.0",
    "lmdb": "lmdb==3.0.0",
    "turso": "pyturso==0.8.4",
}
CONDA_PACKAGES = {"rocksdb": "rocksdb=11.8.1", "sqlite": "libsqlite=3.54.1"}
# For each store that has a reduced scenario, the setting that avoids its bug.
CONTROLS = {
    "duckdb": "faults=[{kill: n0, when: {reached: syncing, nth: 2, after: 1ms}, lasting: 10ms}]",
    "ladybug": "faults=[{kill: n0, when: {reached: syncing, nth: 8, after: 1ms}, lasting: 10ms}]",
    "rocksdb": "config.env.ROCKSDB_OPTIONS=avoid_flush_during_recovery=0",
}
KILLS_ONLY = "faults=[{kill: n0, when: {reached: syncing, chance: 2%, times: 6}, lasting: 10ms}]"
# A kill can divide a write, whereas a power cut that loses all unsynced data leaves no part of it.
POWER_CUTS_ONLY = (
    "faults=["
    "{crash: n0, when: {reached: syncing, chance: 1.5%, times: 5, after: 0ms..4ms}, lasting: 10ms},"
    "{crash: n0, when: {reached: maintaining, chance: 15%, times: 2, after: 0ms..30ms},"
    " lasting: 10ms},"
    "{crash: n0, when: {reached: opening, chance: 25%, times: 2, after: 0ms..40ms}, lasting: 10ms}]"
)
NO_TORN_WRITES = ("disk.lose_unsynced=100%", POWER_CUTS_ONLY)
# A bug that only a few seeds hit can be missed on another installation, so EITHER allows that.
PASSES, FAILS, EITHER = (0,), (1,), (0, 1)


@dataclass(frozen=True)
class Sweep:
    """One `sim run`, and the exit codes that it may have."""

    store: str
    seeds: str
    expected: tuple[int, ...] = PASSES
    settings: tuple[str, ...] = ()
    scenario: str = "swarm"


SEARCH = [
    Sweep("duckdb", "0..10", EITHER),
    Sweep("duckdb", "10..17", PASSES, (*NO_TORN_WRITES, "config.pauses=atomics")),
    Sweep("duckdb", "17..94", PASSES, (*NO_TORN_WRITES, "config.pauses=false")),
    Sweep("rocksdb", "0..99", FAILS),
    Sweep("rocksdb", "99..495", PASSES, (CONTROLS["rocksdb"],)),
    Sweep("ladybug", "0..55", FAILS),
    Sweep("ladybug", "55..96", FAILS, ("disk.lose_unsynced=0%",)),
    Sweep("ladybug", "96..239", EITHER, (KILLS_ONLY,)),
    Sweep("sqlite", "0..540", PASSES),
    Sweep("turso", "0..428", PASSES),
    Sweep("lmdb", "0..791", PASSES),
    Sweep("fjall", "0..531", EITHER),
    Sweep("surrealkv", "0..604", PASSES),
]


def sample(store: str) -> list[Sweep]:
    """Return a store's reduced scenario and its control, or else a few seeds of the search."""
    if store not in CONTROLS:
        return [Sweep(store, "0..3")]
    return [
        Sweep(store, "0..8", FAILS, scenario=store),
        Sweep(store, "0..8", PASSES, (CONTROLS[store],), scenario=store),
    ]


def run(*command: str | Path) -> None:
    """Run a command that must succeed."""
    subprocess.run(command, check=True)


def install(store: str, out: Path) -> list[str]:
    """Install a store under `out`, and return the settings with which a node finds it."""
    if store in WHEELS:
        pip = [sys.executable, "-m", "pip", "--python", str(out / "venv/bin/python")]
        run(*pip, "install", "--quiet", "--only-binary=:all:", WHEELS[store])
        return []
    if store in CONDA_PACKAGES:
        libraries = out / store / "lib"
        if not libraries.exists():
            create = ["micromamba", "create", "--quiet", "--yes", "--channel=conda-forge"]
            run(*create, "--prefix", out / store, CONDA_PACKAGES[store])
    else:
        crate = out / "crates"
        crate.mkdir(exist_ok=True)
        shutil.copy2(STARTER / "crates.rs", crate)
        shutil.copy2(STARTER / "crates.toml", crate / "Cargo.toml")
        build = ["cargo", "build", "--quiet", "--release", f"--target-dir={crate}/target"]
        run(*build, "--manifest-path", crate / "Cargo.toml")
        libraries = crate / "target/release"
    return [f"config.env.LD_LIBRARY_PATH={libraries}", f"config.image=[{libraries}]"]


def cpu_seconds() -> float:
    """Return the CPU time of all child processes that have ended."""
    times = os.times()
    return times.children_user + times.children_system


def search(sweep: Sweep, sim: Path, out: Path, results: Path) -> bool:
    """Run a sweep, print its row of the table, and return whether it ended as expected."""
    settings = [*install(sweep.store, out), *sweep.settings]
    if sweep.scenario == "swarm":
        settings.append(f"config.vars.store={sweep.store}")
    command = [str(sim), "run", f"{sweep.scenario}.yaml", f"--seeds={sweep.seeds}", "--format=json"]
    command += [f"--out={results}", "--max-failures=30", *(f"--set={each}" for each in settings)]
    start = cpu_seconds()
    result = subprocess.run(
        command,
        cwd=out / "stores",
        env=os.environ | {"PATH": f"{out}/venv/bin:/usr/bin:/bin"},
        capture_output=True,
        text=True,
        check=False,
    )
    if result.returncode not in (0, 1, 3):
        sys.exit(result.stdout + result.stderr)
    minutes = f"{(cpu_seconds() - start) / 60:.1f} CPU minutes"
    name = " ".join([sweep.store, *sweep.settings])
    print(name, sweep.seeds, minutes, json.loads(result.stdout)["why"][0], sep=" | ", flush=True)
    if result.returncode not in sweep.expected:
        print(f"UNEXPECTED: see {results}", flush=True)
    return result.returncode in sweep.expected


def main() -> None:
    """Run the sweeps that the command line selects."""
    known = sorted({sweep.store for sweep in SEARCH})
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stores", nargs="*", help=f"by default all: {', '.join(known)}")
    parser.add_argument("--sim", default="sim", help="the executable")
    parser.add_argument("--out", type=Path, required=True, help="a folder for packages and results")
    parser.add_argument(
        "--sample",
        type=int,
        metavar="N",
        help="briefly test N random stores, by default of those that need no compilation",
    )
    arguments = parser.parse_args()
    if unknown := set(arguments.stores) - set(known):
        parser.error(f"unknown stores: {', '.join(sorted(unknown))}")
    sim = Path(shutil.which(arguments.sim) or parser.error(f"cannot run {arguments.sim}")).resolve()
    if arguments.sample is None:
        sweeps = [sweep for sweep in SEARCH if sweep.store in (arguments.stores or known)]
    else:
        stores = arguments.stores or [*WHEELS, *CONDA_PACKAGES]
        if not 1 <= arguments.sample <= len(stores):
            parser.error(f"--sample must be between 1 and {len(stores)}")
        sweeps = [s for store in random.sample(stores, arguments.sample) for s in sample(store)]

    out = arguments.out.resolve()
    shutil.copytree(STARTER, out / "stores", dirs_exist_ok=True)
    run("/usr/bin/python3", "-m", "venv", "--without-pip", out / "venv")
    as_expected = [
        search(sweep, sim, out, out / f"results/{index}-{sweep.store}")
        for index, sweep in enumerate(sweeps)
    ]
    sys.exit(not all(as_expected))


if __name__ == "__main__":
    main()
