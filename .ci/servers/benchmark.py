#!/usr/bin/env python3
"""Compares what two builds of `sim` spend on real servers and on a Python node.

Both builds sweep the same seeds of this checkout's scenarios, each with an empty cache.
Every figure is for the whole command, with the installation and all child processes.
The speed of a shared machine changes from one minute to the next, so with one worker,
the builds take turns of a second on one core. With more, they run one after the other.

The baseline runs etcd and Redis natively on loopback and without faults, for as long as
the new build's average seed lasted. Its clients and load are those of a run that is not
busy.

It needs etcd, Redis, PostgreSQL, redis-py and psycopg2, and about 15 CPU minutes.
"""

import argparse
import json
import os
import random
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, chdir, contextmanager, suppress
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
WORKLOADS = ["etcd", "redis", "sql", "python"]
TURN_SECONDS = 1.0
# This is USUAL_THINK_TIME in runner/crates/scenario/src/draw/tactics/load.rs.
THINK_SECONDS = (0.05, 0.4)

# The starters' clients use the standard ports, so each native node has its own address.
HOSTS = ["127.88.0.1", "127.88.0.2", "127.88.0.3"]
PORTS = {"etcd": [2379, 2380], "redis": [6379]}


def children_seconds() -> float:
    """Returns the CPU time of all child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def children_of(parent: int) -> list[int]:
    """Returns the IDs of the direct children of a process."""
    children = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):
            fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            if int(fields[1]) == parent:
                children.append(int(pid))
    return children


def megabytes(pids: list[int]) -> float:
    """Returns the proportional set size of processes, which divides shared pages."""
    kibibytes = 0
    for pid in pids:
        with suppress(OSError):
            lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
            kibibytes += sum(int(it.split()[1]) for it in lines if it[:4] == "Pss:")
    return kibibytes * 1024 / 1e6


@contextmanager
def running(command: list[str], **options: Any) -> Iterator["subprocess.Popen[str]"]:
    """Starts a process, and kills it at the end of the block."""
    with subprocess.Popen(command, text=True, **options) as process:
        try:
            yield process
        finally:
            process.kill()


class Sweep:
    """A `sim run` that only makes progress during its turns."""

    def __init__(self, stack: ExitStack, command: list[str]) -> None:
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        log = stack.enter_context((self.folder / "log").open("w"))
        env = {**os.environ, "SIM_CACHE_DIR": str(self.folder / "cache")}
        command = [*command, f"--out={self.folder}", "--format=human"]
        command += [f"--format=json={self.folder}/report.json"]
        self.process = stack.enter_context(
            running(command, env=env, stdout=log, stderr=log)
        )
        self.process.send_signal(signal.SIGSTOP)
        self.cpu_seconds = self.wall_seconds = self.peak_megabytes = 0.0

    def take_turn(self) -> None:
        """Lets the sweep continue for one turn, or until it ends."""
        before, start = children_seconds(), time.monotonic()
        self.process.send_signal(signal.SIGCONT)
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(TURN_SECONDS)
        # The guests are its direct children, and stop at their next system call.
        self.process.send_signal(signal.SIGSTOP)
        self.wall_seconds += time.monotonic() - start
        self.cpu_seconds += children_seconds() - before
        memory = megabytes([self.process.pid, *children_of(self.process.pid)])
        self.peak_megabytes = max(self.peak_megabytes, memory)

    def simulated_seconds(self, seeds: int) -> float:
        """Returns the total length of the runs, or exits if any was cut short."""
        # A run that fails ends early, and would look like a speed-up. Exit code 3 is
        # accepted, because few seeds can miss a coverage point or a liveness check.
        if self.process.returncode in (0, 3):
            report = json.loads((self.folder / "report.json").read_text())
            tallies = [it["tally"] for it in report["properties"] if "tally" in it]
            held = max(tally["held"] for tally in tallies)
            if held == seeds:
                for reason in report["reasons"]:
                    if self.process.returncode == 3 and reason["kind"] != "warning":
                        print(f"  inconclusive: {reason['text']}", file=sys.stderr)
                return int(report["simulated_ns"]) / 1e9
        log = (self.folder / "log").read_text()
        sys.exit(f"{self.process.args!r} failed after {self.cpu_seconds:.1f} s:\n{log}")


def print_row(name: str, build: str, *figures: float) -> None:
    """Prints a line of the table."""
    print(f"{name:9}{build:16}", *(f"{it:10.2f}" for it in figures), flush=True)


def compare(name: str, commands: list[list[str]], seeds: int, jobs: int) -> float:
    """Measures both builds, and returns the length of the new one's average run."""
    with ExitStack() as stack:
        cores = os.sched_getaffinity(0)
        os.sched_setaffinity(0, sorted(cores)[-jobs:])
        stack.callback(os.sched_setaffinity, 0, cores)
        options = ["--seeds", str(seeds), "--jobs", str(jobs)]
        old, new = (Sweep(stack, command + options) for command in commands)
        while active := [it for it in (old, new) if it.process.returncode is None]:
            # A stopped sweep keeps its claim on the cores to which its workers are pinned.
            for sweep in active if jobs == 1 else active[:1]:
                sweep.take_turn()
        for build, sweep in [("old", old), ("new", new)]:
            simulated, cpu = sweep.simulated_seconds(seeds), sweep.cpu_seconds
            figures = [cpu, sweep.wall_seconds, sweep.peak_megabytes, simulated / cpu]
            print_row(name, f"{build}, --jobs {jobs}", *figures, old.cpu_seconds / cpu)
        return simulated / seeds


def native_commands(name: str) -> dict[str, str]:
    """Returns the command of each node, as in the starter's `swarm.yaml`."""
    if name == "redis":
        return {
            host: f"redis-server --bind {host} --protected-mode no --appendonly yes"
            " --save --appendfsync always --repl-diskless-sync-delay 0"
            + (f" --replicaof {HOSTS[0]} 6379" if host != HOSTS[0] else "")
            for host in HOSTS[:2]
        }
    cluster = ",".join(f"{host}=http://{host}:2380" for host in HOSTS)
    return {
        host: f"etcd --name {host} --initial-cluster {cluster}"
        f" --listen-client-urls http://{host}:2379"
        f" --advertise-client-urls http://{host}:2379"
        f" --listen-peer-urls http://{host}:2380"
        f" --initial-advertise-peer-urls http://{host}:2380"
        for host in HOSTS
    }


def request(client: "subprocess.Popen[str]", **body: object) -> bool:
    """Sends a request to a starter's client, and returns whether it succeeded."""
    assert client.stdin and client.stdout
    message = {"src": "c0", "dest": "n0", "body": {"msg_id": 0, **body}}
    print(json.dumps(message), file=client.stdin, flush=True)
    return bool(json.loads(client.stdout.readline())["body"]["type"] != "error")


def load(client: "subprocess.Popen[str]", share: float, end: float) -> int:
    """Sends a share of the starters' three clients' requests, and counts successes."""
    draw, successes = random.Random(0), 0
    while time.monotonic() < end:
        time.sleep(draw.uniform(*THINK_SECONDS) / (3 * share))
        kind, key = draw.choice(["read", "write"]), draw.randrange(3)
        successes += request(client, type=kind, key=key, value=successes)
    return successes


def run_natively(name: str, folder: Path, seconds: float) -> None:
    """Measures the servers and their clients without `sim`."""
    commands = native_commands(name)
    # This fails if a port is taken, so the clients cannot write to somebody's database.
    for host in commands:
        for port in PORTS[name]:
            socket.create_server((host, port)).close()
    before, end = children_seconds(), time.monotonic() + seconds
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    env = {**os.environ, "READS": "linearizable"}
    with ExitStack() as stack:
        clients = []
        for host, command in commands.items():
            data = stack.enter_context(tempfile.TemporaryDirectory())
            stack.enter_context(running(command.split(), cwd=data, **quiet))
            client = running(["python3", "client.py"], cwd=folder, env=env, **pipes)
            clients.append(stack.enter_context(client))
            request(clients[-1], type="init", node_id=host, node_ids=list(commands))
        with ThreadPoolExecutor() as pool:
            if not all(pool.map(lambda it: load(it, 1 / len(clients), end), clients)):
                sys.exit(f"a native node of {name} did not answer: {commands}")
        memory = megabytes(children_of(os.getpid()))
    cpu = children_seconds() - before
    print_row(name, "native, one run", cpu, seconds, memory, seconds / cpu)


def prepare(name: str, folder: Path) -> list[str]:
    """Copies a workload to `folder`, and returns its arguments for `sim run`."""
    if name == "python":
        scenario = ROOT / "scenarios/maelstrom/broadcast.yaml"
        program = ROOT / "runner/crates/programs/examples/python/broadcast.py"
        return [str(scenario), "--program", str(program)]
    shutil.copytree(ROOT / "runner/servers" / name, folder, dirs_exist_ok=True)
    shutil.copy(ROOT / "runner/servers/adapter.py", folder)
    # The native etcd has its default thresholds for snapshots and compaction.
    defaults = ["--set=swarm.config=~", "--set=expect.sometimes=~"] if name == "etcd" else []
    return [str(folder / "swarm.yaml"), *defaults]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the `sim` to compare with")
    parser.add_argument("new", type=Path, help="the `sim` to measure")
    parser.add_argument("--only", nargs="+", choices=WORKLOADS, default=WORKLOADS)
    parser.add_argument("--seeds", type=int, default=20)
    parser.add_argument("--jobs", nargs="+", type=int, default=[1, 2])
    parser.add_argument(
        "--set-new",
        action="append",
        default=[],
        metavar="KEY=VALUE",
        help="an override for the new build, to switch off what the old one lacks",
    )
    args = parser.parse_args()
    if min(args.seeds, *args.jobs) < 1:
        parser.error("--seeds and --jobs must be at least 1")
    for sim in (args.old, args.new):
        if not sim.is_file():
            parser.error(f"{sim} is not a file")

    builds = [str(it.resolve()) for it in (args.old, args.new)]
    columns = ["CPU s", "wall s", "peak MB", "s/CPU s", "old/this"]
    print(" " * 25, *(f"{it:>10}" for it in columns))
    for name in args.only:
        with tempfile.TemporaryDirectory() as scratch, chdir(scratch):
            arguments = ["run", *prepare(name, Path(scratch))]
            old, new = ([it, *arguments] for it in builds)
            new += [f"--set={it}" for it in args.set_new]
            for jobs in args.jobs:
                seconds = compare(name, [old, new], args.seeds, jobs)
                if jobs == 1 and name in PORTS:
                    run_natively(name, Path(scratch), seconds)


if __name__ == "__main__":
    main()
