#!/usr/bin/env python3
"""Compares the CPU time of two builds of `sim` on `partition` and on 39 swarms.

The speed of a shared machine changes from one minute to the next, so the builds take
turns on one core, in short sweeps of the same seeds. Each figure is the median of the
new build's time divided by the old build's. The default takes about two CPU minutes.
"""

import argparse
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

# The swarms of this release spell out their faults, so they do not depend on what a
# build means by `swarm: all`.
SCENARIOS_COMMIT = "f659712"
SWARM_SLICE_SECONDS = 0.15


@dataclass(frozen=True)
class Sweep:
    """The CPU time and the fingerprint of one sweep."""

    seconds: float
    fingerprint: str


def children_seconds() -> float:
    """Returns the CPU time of all child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def sweep(sim: Path, scenario: Path, first: int, seeds: int) -> Sweep:
    """Runs a sweep on one thread."""
    command = [str(sim), "run", str(scenario), "--seeds", f"{first}..{first + seeds}"]
    command += ["--jobs", "1", "--out", str(scenario.with_suffix(".out"))]
    before = children_seconds()
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    fingerprint = re.search(r"^fingerprint\W+(\w+)", result.stdout, re.MULTILINE)
    # So few seeds can miss a coverage point, which gives exit code 3. A violation is an
    # error, because it ends its run early and would look like a speed-up.
    if result.returncode not in (0, 3) or fingerprint is None:
        sys.exit(f"`{' '.join(command)}` failed:\n{result.stdout}{result.stderr}")
    return Sweep(children_seconds() - before, fingerprint[1])


def seeds_per_slice(sim: Path, scenario: Path) -> int:
    """Estimates how many seeds of a swarm fill a slice."""
    seeds = 8
    while (seconds := sweep(sim, scenario, 0, seeds).seconds) < SWARM_SLICE_SECONDS / 2:
        seeds *= 3
    return max(1, round(seeds * SWARM_SLICE_SECONDS / seconds))


def compare(old: Path, new: Path, scenario: Path, seeds: int, rounds: int) -> float:
    """Prints and returns the median ratio of the two builds' times."""
    ratios, note = [], ""
    for turn in range(rounds):
        order = -1 if turn % 2 else 1
        sims = [old, new][::order]
        sweeps = [sweep(sim, scenario, turn * seeds, seeds) for sim in sims]
        before, after = sweeps[::order]
        ratios.append(after.seconds / before.seconds)
        if before.fingerprint != after.fingerprint:
            note = "  the fingerprints differ"
    low, median, high = statistics.quantiles(ratios, method="inclusive")
    name = scenario.parent.name if scenario.stem == "swarm" else scenario.stem
    print(f"{name:20}{median:7.1%}  {low:4.0%} to {high:4.0%}{note}", flush=True)
    return median


def extract_scenarios(folder: Path) -> Path:
    """Copies the scenarios of `SCENARIOS_COMMIT` from the repository's history."""
    root = Path(__file__).resolve().parents[2]
    command = ["git", "archive", SCENARIOS_COMMIT, "scenarios"]
    archive = subprocess.check_output(command, cwd=root)
    subprocess.run(["tar", "-xf", "-"], input=archive, cwd=folder, check=True)
    return folder / "scenarios"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the `sim` to compare with")
    parser.add_argument("new", type=Path, help="the `sim` to measure")
    parser.add_argument("only", nargs="*", help="`partition`, or names of protocols")
    parser.add_argument("--rounds", type=int, default=8, help="slices of each swarm")
    args = parser.parse_args()
    old, new = args.old.resolve(), args.new.resolve()
    if args.rounds < 2:
        parser.error("--rounds must be at least 2")
    for sim in (old, new):
        if not sim.is_file():
            parser.error(f"{sim} is not a file")
    if sys.platform == "linux":
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})

    with tempfile.TemporaryDirectory() as scratch:
        folder = extract_scenarios(Path(scratch))
        swarms = {path.parent.name: path for path in folder.glob("*/swarm.yaml")}
        known = ["partition", *sorted(swarms)]
        if unknown := set(args.only).difference(known):
            parser.error(f"{min(unknown)} is not one of {', '.join(known)}")
        print(f"{'':20}new/old  quartiles")
        ratios = []
        for name in args.only or known:
            if name == "partition":
                compare(old, new, folder / "partition.yaml", 80, 4 * args.rounds)
            else:
                seeds = seeds_per_slice(old, swarms[name])
                ratios.append(compare(old, new, swarms[name], seeds, args.rounds))
    if len(ratios) > 1:
        mean = statistics.geometric_mean(ratios)
        print(f"geometric mean of {len(ratios)} swarms: {mean:.1%}")


if __name__ == "__main__":
    main()
