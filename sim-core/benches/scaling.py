#!/usr/bin/env python3
"""Runs every command of `sim`, and `Test`, at a usual size and at ten times that.

Prints the CPU time and the peak memory of each, and the ratios between the two sizes.
A ratio well above ten means that the command grows faster than its work. With a
release build, all cases together take less than two CPU minutes. The system never
reports less memory than this script has itself, which is about 25 MB.
"""

import argparse
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FACTOR = 10
# Cache misses make a larger run somewhat dearer for each event.
TOLERANCE = 1.5

LOAD = """\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 1s, mix: { put: 1, get: 1 } }
run: { for: 10s }
expect: { always: all }
"""
EXPORTS = "jepsen elle history mermaid perfetto shiviz events trace"


@dataclass(frozen=True)
class Cost:
    """The CPU time and the peak memory of one process."""

    seconds: float
    megabytes: float
    # Only set if the work is not proportional to the size.
    work: int | None = None


@dataclass(frozen=True)
class Runner:
    """Runs programs in a scratch folder, which has the scenario `load.yaml`."""

    sim: Path
    folder: Path

    def measure(
        self,
        command: list[str],
        exit_code: int = 0,
        variables: dict[str, str] | None = None,
        use: Callable[[subprocess.Popen[bytes]], None] | None = None,
    ) -> Cost:
        """Runs a command. If it is a server, `use` reads its output and stops it."""
        with (self.folder / "output.txt").open("w+b") as log:
            process = subprocess.Popen(
                command,
                cwd=self.folder,
                env=os.environ | {"SIM_CACHE_DIR": ""} | (variables or {}),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE if use else log,
                stderr=log,
            )
            if use:
                use(process)
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
            # A command that stops early would look fast.
            if process.returncode != exit_code:
                log.seek(0)
                output = log.read(4_000).decode(errors="replace")
                sys.exit(f"{command} exited with {process.returncode}:\n{output}")
        unit = 1 if sys.platform == "darwin" else 1024
        return Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss * unit / 1e6)

    def run(self, arguments: str, exit_code: int = 0) -> Cost:
        """Runs `sim`."""
        return self.measure([str(self.sim), *arguments.split()], exit_code)

    def write(self, name: str, text: str) -> None:
        """Creates a file in the folder."""
        (self.folder / name).write_text(text)


@dataclass(frozen=True)
class Case:
    """A command with its usual size. That is `None` if its work is fixed."""

    name: str
    size: int | None
    unit: str
    measure: Callable[[Runner, int], Cost]


def command(arguments: str, exit_code: int = 0) -> Callable[[Runner, int], Cost]:
    """Measures `sim` with `arguments`, in which `{}` stands for the size."""
    return lambda runner, size: runner.run(arguments.format(size), exit_code)


def late_failure(arguments: str, exit_code: int) -> Callable[[Runner, int], Cost]:
    """Measures a command on a run that fails after as many seconds as the size."""

    def measure(runner: Runner, seconds: int) -> Cost:
        line = f"{{ at: {seconds}s, through: A, do: get unwritten, expect: value 1 }}"
        scenario = LOAD.replace("for: 10s", f"for: {seconds + 2}s")
        runner.write("failure.yaml", f"{scenario}script: [{line}]\n")
        return runner.run(f"{arguments} failure.yaml --seed 0 --jobs 1", exit_code)

    return measure


def many_faults(arguments: str) -> Callable[[Runner, int], Cost]:
    """Measures a command on a scenario with one short crash in each second."""

    def measure(runner: Runner, faults: int) -> Cost:
        crashes = "".join(
            f"  - {{ crash: {'ABC'[n % 3]}, at: {n + 1}s, until: {n + 1}300ms }}\n"
            for n in range(faults)
        )
        scenario = LOAD.replace("for: 10s", f"for: {faults + 10}s")
        # Without snapshots, each restart would have to replay a longer log.
        scenario += "config: { snapshot_after: 100 }\n"
        runner.write("faults.yaml", f"{scenario}faults:\n{crashes}")
        return runner.run(arguments)

    return measure


def check(options: str, is_stale: bool) -> Callable[[Runner, int], Cost]:
    """Measures `sim check` on a history of registers with overlapping operations."""

    def measure(runner: Runner, operations: int) -> Cost:
        with (runner.folder / "history.edn").open("w") as history:
            for value in range(1, operations // 2 + 1):
                is_last = value == operations // 2
                found = value - 100 if is_stale and is_last else value
                for process, kind, function, shown in [
                    (0, "invoke", "write", value),
                    (1, "invoke", "read", "nil"),
                    (0, "ok", "write", value),
                    (1, "ok", "read", found),
                ]:
                    history.write(
                        f"{{:process {process}, :type :{kind}, :f :{function}, "
                        f":key {value % 10}, :value {shown}}}\n"
                    )
        return runner.run(f"check history.edn {options}", int(is_stale))

    return measure


def merge(runner: Runner, shards: int) -> Cost:
    """Measures `sim merge` on shards of two seeds."""
    for shard in range(1, shards + 1):
        part = f"--seeds {2 * shards} --shard {shard}/{shards}"
        runner.run(f"run load.yaml {part} --jobs 1 --out shards")
    return runner.run("merge shards")


def explore(runner: Runner, megabytes: int) -> Cost:
    """Measures `sim explore` until its tables, which grow in steps, are full."""
    search = "explore raft/every_election --set explore.timers.Election=9 --jobs 1"
    cost = runner.run(f"{search} --memory {megabytes}", 3)
    output = (runner.folder / "output.txt").read_text()
    (states,) = re.findall(r"after ([\d,]+) states", output)
    return replace(cost, work=int(states.replace(",", "")))


def play(runner: Runner, seconds: int) -> Cost:
    """Measures `sim play` until it has served its page."""

    def load_page(server: subprocess.Popen[bytes]) -> None:
        for line in server.stdout or []:
            if address := re.search(r"http://127\.0\.0\.1:\S+", line.decode()):
                opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                try:
                    with opener.open(address[0]) as page:
                        while page.read(1 << 16):
                            pass
                finally:
                    os.kill(server.pid, signal.SIGINT)
                return

    arguments = f"play load.yaml --for {seconds}s --no-browser".split()
    return runner.measure([str(runner.sim), *arguments], 130, use=load_page)


def build_test() -> Path:
    """Builds the tests of the example `payments`, and returns their executable."""
    build = ["cargo", "test", "--release", "--no-run", "--example", "payments"]
    output = subprocess.check_output([*build, "--message-format=json"], cwd=ROOT)
    artifacts = [json.loads(line) for line in output.splitlines()]
    return Path(next(it["executable"] for it in artifacts if it.get("executable")))


def test(executable: Path | None) -> Callable[[Runner, int], Cost]:
    """Measures a `Test` of the example `payments`."""

    def measure(runner: Runner, seeds: int) -> Cost:
        program = str(executable.resolve() if executable else build_test())
        scenario = ROOT / "runner/examples/payments/scenarios/swarm.yaml"
        (runner.folder / "scenarios").mkdir(exist_ok=True)
        runner.write("scenarios/swarm.yaml", scenario.read_text())
        variables = {
            "CARGO_MANIFEST_DIR": str(runner.folder),
            "SIM_SEEDS": str(seeds),
            "SIM_JOBS": "1",
        }
        return runner.measure([program, "under_random_faults"], variables=variables)

    return measure


def cases(test_executable: Path | None) -> list[Case]:
    """Lists what is measured."""
    sweep = "run load.yaml --jobs 1 --seeds"
    replay = "replay load.yaml --for {}s"
    reports = "--format html=r.html --format json=r.json --format junit=r.xml"
    zoo = f"zoo vote_not_durable --fast --scenarios {ROOT / 'scenarios'} --jobs 1"
    return [
        Case("run", 100, "seeds", command(f"{sweep} {{}}")),
        Case("run --coverage", 20, "seeds", command(f"{sweep} {{}} --coverage")),
        Case("run --format", 50, "seeds", command(f"{sweep} {{}} {reports}")),
        Case("run --for", 100, "s", command(f"{sweep} 1 --for {{}}s")),
        Case("run: nodes", 5, "nodes", command(f"{sweep} 10 --set nodes={{}}")),
        Case("run: keys", 100, "keys", command(f"{sweep} 10 --set clients.keys={{}}")),
        Case("run: rate", 200, "/s", command(f"{sweep} 2 --set clients.rate={{}}/s")),
        Case("run: faults", 50, "faults", many_faults("run faults.yaml --seeds 1")),
        Case("run: failure", 20, "s", late_failure("run", 1)),
        Case("merge", 4, "shards", merge),
        Case("replay", 40, "s", command(replay)),
        Case("replay --all", 10, "s", command(f"{replay} --all")),
        Case("replay --state", 5, "s", command(f"{replay} --all --state")),
        Case("replay --plot", 20, "s", command(f"{replay} --plot")),
        Case("replay --html", 10, "s", command(f"{replay} --html run.html")),
        Case("replay: faults", 20, "faults", many_faults("replay faults.yaml")),
        Case(
            "replay --as-scenario",
            50,
            "faults",
            many_faults("replay faults.yaml --as-scenario"),
        ),
        *(
            Case(f"replay --export {it}", 10, "s", command(f"{replay} --export {it}"))
            for it in EXPORTS.split()
        ),
        Case("play", 10, "s", play),
        Case("shrink", 10, "s", late_failure("shrink --out shrunk.yaml", 0)),
        Case("explain", 10, "s", late_failure("explain", 0)),
        Case("explore", 4, "MB", explore),
        Case("check", 20_000, "operations", check("", False)),
        Case("check: violation", 20_000, "operations", check("", True)),
        Case("check --html", 5_000, "operations", check("--html h.html", True)),
        Case("zoo", 2, "searches", command(f"{zoo} --searches {{}}")),
        Case("show", 100, "faults", many_faults("show faults.yaml")),
        Case("Test", 200, "seeds", test(test_executable)),
        *(
            Case(it.split()[0], None, "", command(it))
            for it in ["list", "learn", "schema", "completions bash", "man m", "new n"]
        ),
    ]


def measure_in_new_folder(sim: Path, case: Case, size: int) -> Cost:
    """Measures a case without the files that another has left."""
    with tempfile.TemporaryDirectory() as scratch:
        runner = Runner(sim, Path(scratch))
        runner.write("load.yaml", LOAD)
        return case.measure(runner, size)


def row(sim: Path, case: Case) -> str:
    """Measures a case at both sizes, and returns its line of the table."""
    usual = measure_in_new_folder(sim, case, case.size or 0)
    line = f"{case.name:25}{case.size or '':>6} {case.unit:11}"
    line += f"{usual.seconds:6.2f} s{usual.megabytes:5.0f} MB"
    if case.size is None:
        return line
    large = measure_in_new_folder(sim, case, FACTOR * case.size)
    time, memory = large.seconds / usual.seconds, large.megabytes / usual.megabytes
    work = large.work / usual.work if large.work and usual.work else FACTOR
    note = "" if work == FACTOR else f"  for {work:.0f} times the work"
    note += "  grows faster" if max(time, memory) > TOLERANCE * work else ""
    line += f"{large.seconds:8.2f} s{large.megabytes:5.0f} MB"
    return f"{line}{time:7.1f}{memory:8.1f}{note}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sim", type=Path, help="a release build of `sim`")
    parser.add_argument("only", nargs="?", default="", help="a regex that selects rows")
    parser.add_argument(
        "--test", type=Path, help="existing tests of the example `payments`"
    )
    args = parser.parse_args()
    if not args.sim.is_file():
        parser.error(f"{args.sim} is not a file")
    selected = [case for case in cases(args.test) if re.search(args.only, case.name)]
    if not selected:
        parser.error(f"no row matches {args.only}")
    print(f"{'usual size':>59}{'ten times':>18}{'time':>7}{'memory':>8}")
    for case in selected:
        print(row(args.sim.resolve(), case), flush=True)


if __name__ == "__main__":
    main()
