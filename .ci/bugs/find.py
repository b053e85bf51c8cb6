#!/usr/bin/env python3
"""Repeats the tables in results/published-bugs.md, and two bugs of results/new-bugs.md.

It needs Debian 12 and micromamba.
"""

import argparse
import os
import random
import re
import resource
import shlex
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STARTERS = ROOT / "runner/servers"
STEPS = ("find", "shrink", "control")


@dataclass(frozen=True)
class Bug:
    """A known bug. `release` and `fix` are `SOURCE:PACKAGE`, or a setting."""

    scenario: str
    settings: tuple[str, ...]
    release: str
    fix: str | None
    # A pattern for the report, so that one bug is not mistaken for another.
    symptom: str
    # The most seeds that a search may take, and the fewest that the control must pass.
    seeds: int = 100
    control_seeds: int = 20
    # A package that the client imports, and a command that builds the workload.
    library: str | None = None
    build: str | None = None
    # Whether the manual lists it as a miss.
    is_missed: bool = False
    # Whether it takes too long for `--sample`.
    is_slow: bool = False
    # Whether the fix has other timing, so that the shrunk run alone would check nothing.
    needs_variations: bool = False


def mix(*operations: str) -> str:
    """Returns the setting that makes these operations equally likely."""
    return "clients.mix={" + ", ".join(f"{name}: 1" for name in operations) + "}"


ETCD_3_4, ETCD_3_5, ETCD_NEW = (f"{it}:etcd-server" for it in ("bookworm", "trixie", "forky"))
POSTGRES_15 = "config.path=[/usr/lib/postgresql/15/bin]"
API = "etcd/api.yaml"
WATCHES = (mix("put", "delete", "compact", "watch"),)
LOST = "revision (decreased|was used twice)"
NATS = "forky:nats-server"
NATS_DAMAGE = (
    "config.antithesis=false",
    'config.vars.jetstream="sync_interval: always"',
    "swarm.faults.actions.flip_bit={every: 1s..4s, target: one}",
)
NO_DAMAGE = "config.actions.flip_bit={run: 'true'}"
ETCD_WITH_SNAPSHOTS = (
    "etcd --data-dir /data/etcd --snapshot-count 10"
    " --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://n0:2379"
)
BUSY_GALERA = (
    "config.vars.flush_log=0",
    "config.pauses=atomics",
    "clients.count=9",
    "clients.think=0ms..10ms",
    "clients.keys=2",
    "run.for=5s",
)
BUGS = {
    "etcd-14370": Bug(API, (mix("put"), "faults=[]"), "conda:etcd=3.4.16", ETCD_3_4, LOST),
    "etcd-15220": Bug(API, (), ETCD_3_4, ETCD_NEW, "progress early"),
    "etcd-17780": Bug(API, (mix("put", "delete", "compact"),), ETCD_3_4, ETCD_NEW, LOST),
    "etcd-18089": Bug(API, WATCHES, ETCD_3_4, ETCD_NEW, "skipped an event"),
    "etcd-19179": Bug(API, WATCHES, ETCD_3_5, ETCD_NEW, "skipped an event"),
    "etcd-18667": Bug(
        API,
        (
            mix("put", "compact", "put_after_read"),
            "nodes=[{name: n0, no_random_faults: true, config: {command: ~, client: api_client.py}}"
            + ", n1, n2, n3]",
        ),
        ETCD_3_5,
        None,
        f"rejected write|{LOST}",
    ),
    "postgres-g2": Bug("sql/swarm.yaml", (), "conda:postgresql=12.3", POSTGRES_15, "write skew"),
    "mariadb-repeatable-read": Bug(
        "sql/mariadb.yaml",
        # This bug needs no power cut, and one could expose a missed sync in the control.
        ("swarm.faults.crash=~",),
        "config.vars.snapshots=OFF",
        "config.vars.snapshots=ON",
        "lost update|non-repeatable read",
    ),
    "pysyncobj-201": Bug(
        "libraries/swarm.yaml",
        (),
        "bookworm:python3-pysyncobj",
        "pip:pysyncobj==0.3.17",
        "lost write|stale read",
        control_seeds=5,
    ),
    "nats-7549": Bug(
        "nats/queue.yaml",
        NATS_DAMAGE,
        NATS,
        NO_DAMAGE,
        "no_lost_messages",
        control_seeds=5,
        library="pip:nats-py",
    ),
    "sqlite-wal-reset": Bug(
        "libraries/sqlite.yaml",
        (),
        "config.pauses=true",
        "conda:libsqlite=3.53.4",
        "lost rows",
        seeds=200,
        build="cc wal-reset.c -lsqlite3 -o wal-reset",
    ),
    "mariadb-checkpoint": Bug(
        "sql/mariadb-checkpoint.yaml",
        (),
        "config.vars.flush_method=fsync",
        "config.vars.flush_method=O_DIRECT",
        "acknowledged rows|InnoDB. registration",
        control_seeds=5,
    ),
    "renet-leak": Bug("libraries/renet.rs", (), "renet@=2.0.1", "1000", "memory usage"),
    "galera-stale-read": Bug(
        "sql/galera.yaml",
        (mix("read", "overwrite"), "expect.always=[linearizable]"),
        "config.vars.sync_wait=0",
        "config.vars.sync_wait=1",
        "stale read",
        seeds=5,
        is_missed=True,
    ),
    "galera-lost-update": Bug(
        "sql/galera.yaml",
        (),
        "config.vars.sync_wait=0",
        None,
        "lost update",
        seeds=7,
        is_missed=True,
    ),
    "duckdb-8592": Bug(
        "libraries/duckdb.yaml",
        (),
        "pip:duckdb==0.8.1",
        "pip:duckdb==1.4.1",
        "WAL playback|items does not exist",
        needs_variations=True,
    ),
    "postgres-reindex": Bug(
        "sql/maintenance.yaml",
        (),
        "conda:postgresql=14.3",
        POSTGRES_15,
        "lacks matching index tuple",
        seeds=6,
        is_missed=True,
    ),
    "nats-7556": Bug(
        "nats/queue.yaml",
        (*NATS_DAMAGE, "config.actions.flip_bit.damage='*/snapshots/*'"),
        NATS,
        NO_DAMAGE,
        "stream not found",
        seeds=33,
        is_missed=True,
        library="pip:nats-py",
    ),
    "etcd-11949": Bug(
        "etcd/swarm.yaml",
        (
            "nodes=[n0]",
            f"config.command={ETCD_WITH_SNAPSHOTS}",
            "swarm.config=~",
            "expect.sometimes=~",
        ),
        "conda:etcd=3.4.9",
        ETCD_NEW,
        "snapshot file doesn't exist",
        seeds=47,
        is_missed=True,
    ),
    # The second searches for the five misses use more of what the public reports say.
    "galera-stale-read-2": Bug(
        "sql/galera.yaml",
        (*BUSY_GALERA, mix("read", "overwrite"), "expect.always=[linearizable]"),
        "config.vars.sync_wait=0",
        "config.vars.sync_wait=1",
        "stale read",
        control_seeds=3,
        is_slow=True,
    ),
    "galera-lost-update-2": Bug(
        "sql/galera.yaml",
        (*BUSY_GALERA, mix("append_fresh"), "expect.always=[snapshot_isolation, stays_up]"),
        "config.vars.sync_wait=0",
        None,
        "lost update",
        seeds=5,
        is_missed=True,
    ),
    "postgres-reindex-2": Bug(
        "sql/reindex.yaml",
        (),
        "conda:postgresql=14.3",
        POSTGRES_15,
        "lacks matching index tuple",
        control_seeds=2,
        is_slow=True,
    ),
    "nats-7556-2": Bug(
        "nats/snapshots.yaml",
        (),
        "trixie:nats-server",
        "config.actions={restart: {restart: 100ms..1s, signal: INT},"
        " flip_bit: {run: 'true'}, flip_other_bit: {run: 'true'}}",
        "orphaned stream",
        control_seeds=3,
        library="pip:nats-py",
    ),
    "etcd-11949-2": Bug(
        "etcd/power.yaml",
        (),
        "conda:etcd=3.4.3",
        ETCD_NEW,
        "snapshot file doesn't exist",
        seeds=18,
        is_missed=True,
    ),
}
MANIFEST = f"""\
package = {{ name = "renet-leak", edition = "2024" }}
bin = [{{ name = "leak", path = "renet_leak.rs", test = false }}]
test = [{{ name = "renet", path = "renet.rs" }}]

[dev-dependencies.sim-runner]
package = "sim-runner-lib"
path = "{ROOT}/runner/lib"
default-features = false

[workspace]
"""


def install(release: str, cache: Path) -> list[str]:
    """Unpacks a release without changing the system, and returns the settings that select it."""
    if release.startswith("config."):
        return [release]
    source, package = release.split(":")
    folder = cache / source / re.sub("=+", "-", package)
    prefix = folder if source in ("conda", "pip") else folder / "usr"
    if not prefix.exists():
        if source == "conda":
            create = ["micromamba", "create", "--quiet", "--yes", "--channel", "conda-forge"]
            subprocess.run([*create, "--prefix", str(folder), package], check=True)
        elif source == "pip":
            pip = [sys.executable, "-m", "pip", "install", "--quiet", "--python-version=3.11"]
            subprocess.run([*pip, "--no-deps", f"--target={folder}", package], check=True)
        else:
            unpack_debian(source, package, folder)
    if source == "pip" or package.startswith("python3-"):
        modules = prefix if source == "pip" else prefix / "lib/python3/dist-packages"
        return [f"config.image=[{modules}]", f"config.env.PYTHONPATH={modules}"]
    if package.startswith("lib"):
        return [f"config.image=[{prefix}/lib]", f"config.env.LD_LIBRARY_PATH={prefix}/lib"]
    return [f"config.path=[{', '.join(map(str, sorted(prefix.glob('*bin'))))}]"]


def unpack_debian(suite: str, package: str, folder: Path) -> None:
    """Unpacks one package of a Debian suite, without its dependencies."""
    (folder / "lists/partial").mkdir(parents=True, exist_ok=True)
    keys = "/usr/share/keyrings/debian-archive-keyring.gpg"
    sources = folder / "sources.list"
    sources.write_text(f"deb [signed-by={keys}] http://deb.debian.org/debian {suite} main\n")
    apt = ["apt-get", "-qq", f"-oDir::Etc::SourceList={sources}", "-oDir::Etc::SourceParts=-"]
    apt += [f"-oDir::State::Lists={folder}/lists", f"-oDir::Cache={folder}"]
    subprocess.run([*apt, "update"], check=True)
    subprocess.run([*apt, "download", package], cwd=folder, check=True)
    subprocess.run(["dpkg", "--extract", next(folder.glob("*.deb")), folder], check=True)


def cpu_seconds() -> float:
    """Returns the CPU time of all commands that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Search:
    """Finds, shrinks and controls one bug in a copy of its starter."""

    def __init__(self, name: str, options: argparse.Namespace) -> None:
        self.name, self.bug, self.options = name, BUGS[name], options
        self.folder: Path = options.out / "runs" / name
        self.starter, self.scenario = self.bug.scenario.split("/")

    def run(self) -> None:
        """Takes the chosen steps. Each continues from the files of the one before."""
        if "find" in self.options.steps:
            shutil.rmtree(self.folder, ignore_errors=True)
            shutil.copytree(STARTERS / self.starter, self.folder)
            self.prepare()
            for first in self.options.first:
                self.find(first)
        if self.bug.is_missed:
            return
        if not self.folder.exists():
            sys.exit(f"{self.name}: run the step `find` first")
        if "shrink" in self.options.steps:
            self.shrink()
        if "control" in self.options.steps:
            self.control()

    def prepare(self) -> None:
        """Completes the copy of the starter."""
        shutil.copy(STARTERS / "adapter.py", self.folder)
        if self.bug.build:
            subprocess.run(shlex.split(self.bug.build), cwd=self.folder, check=True)

    def execute(self, codes: set[int], command: list[str], env: dict[str, str]) -> str:
        """Runs and logs a command, requires one of these exit codes, and returns its output."""
        done = subprocess.run(
            command, cwd=self.folder, env=env, capture_output=True, text=True, check=False
        )
        output = done.stdout + done.stderr
        entry = f"$ {shlex.join(command)}\n{output}\n"
        with (self.folder / "log.txt").open("a") as log:
            log.write(entry)
        if done.returncode not in codes:
            sys.exit(f"{entry}{self.name}: unexpected exit code {done.returncode}")
        return output

    def sim(self, codes: set[int], *arguments: str) -> str:
        """Runs `sim` with Debian's Python."""
        env = {"PATH": "/usr/bin:/bin", "SIM_CACHE_DIR": str(self.options.out / "installations")}
        return self.execute(codes, [self.options.sim, *arguments], env)

    def select(self, *releases: str | None) -> list[str]:
        """Installs releases, and returns their flags. Later ones override earlier ones."""
        settings = [it for name in releases if name for it in install(name, self.options.out)]
        return [f"--set={it}" for it in settings]

    def sweep(self, codes: set[int], release: list[str], seeds: range, out: str) -> str:
        """Runs the scenario until a seed fails."""
        settings = [f"--set={it}" for it in self.bug.settings]
        flags = ["--fail-fast", "--jobs=1", f"--seeds={seeds.start}..{seeds.stop}", f"--out={out}"]
        return self.sim(codes, "run", self.scenario, *flags, *settings, *release)

    def find(self, first: int) -> None:
        """Searches from this seed, and keeps the first failure with the symptom in `found`."""
        release = self.select(self.bug.library, self.bug.release)
        started, seeds = cpu_seconds(), range(first, first + self.bug.seeds)
        while seeds:
            out = f"from-{seeds.start}"
            report = self.sweep({0, 1, 3}, release, seeds, out)
            failure = next((self.folder / out).glob("*/failures/*.json"), None)
            if failure is None:
                break
            seed = seed_of(failure)
            if has_symptom(self.bug, report):
                (self.folder / f"found/{first}").mkdir(parents=True)
                shutil.copy(failure, self.folder / f"found/{first}")
                self.say(f"found on seed {seed}, in {cpu_seconds() - started:.0f} CPU seconds")
                return
            self.say(f"{failure} is another failure")
            seeds = range(seed + 1, seeds.stop)
        self.say(f"not found in {self.bug.seeds} seeds")
        if not self.bug.is_missed:
            sys.exit(1)

    def failure(self) -> Path:
        """Returns the failure of the first search."""
        failure = next(self.folder.glob(f"found/{self.options.first[0]}/*.json"), None)
        return failure or sys.exit(f"{self.name}: run the step `find` first")

    def shrink(self) -> None:
        """Replays the failure, and shrinks it to `shrunk.yaml`."""
        failure = str(self.failure())
        self.sim({1}, "replay", failure, "--kind=client")
        budget = f"--budget={self.options.budget}"
        self.sim({0}, "shrink", failure, "--out=shrunk.yaml", "--jobs=1", budget)
        self.say(f"replayed, and shrunk to {self.folder}/shrunk.yaml")

    def control(self) -> None:
        """Requires the fix to pass the shrunk run, and at least as many seeds as the search took."""
        if self.bug.fix is None:
            self.say("there is no control")
            return
        fix = self.select(self.bug.library, self.bug.release, self.bug.fix)
        first = self.options.first[0]
        seeds = range(first, max(first + self.bug.control_seeds, seed_of(self.failure()) + 1))
        is_race = "pause_only:" in (self.folder / "shrunk.yaml").read_text()
        needs_variations = is_race or self.bug.needs_variations
        variations = [] if needs_variations else ["--set=regression={variations: 0}"]
        self.sim({0}, "run", "shrunk.yaml", "--jobs=1", *variations, *fix)
        self.sweep({0}, fix, seeds, "fixed")
        self.say(f"{self.bug.fix} passes the shrunk scenario and {len(seeds)} seeds")

    def say(self, text: str) -> None:
        """Prints a result."""
        print(f"{self.name}: {text}", flush=True)


class RenetSearch(Search):
    """The same steps under `cargo test`. The release is a dependency, and the fix a message size."""

    def cargo(self, code: int, *arguments: str, **variables: str) -> str:
        """Runs Cargo with these further environment variables."""
        env = {"CARGO_TARGET_DIR": str(self.options.out / "cargo"), **os.environ, **variables}
        return self.execute({code}, ["cargo", *arguments], {**env, "SIM_JOBS": "1"})

    def prepare(self) -> None:
        """Builds a crate from the test and from the program that confirms the leak."""
        (self.folder / "Cargo.toml").write_text(MANIFEST)
        self.cargo(0, "add", self.bug.release)
        self.cargo(0, "test", "--no-run")

    def find(self, first: int) -> None:
        """Runs the test, which chooses its own seeds and also shrinks its failure."""
        report = self.cargo(101, "test", SIM_SHRINK_BUDGET=self.options.budget)
        if not has_symptom(self.bug, report):
            sys.exit(f"{report}{self.name}: this is another failure")
        self.say(f"found, and shrunk to {self.folder}/sim-regressions")

    def shrink(self) -> None:
        """Does nothing, because the test has shrunk its failure."""

    def control(self) -> None:
        """Requires small messages to pass, and confirms the leak without the simulator."""
        seeds = str(self.bug.control_seeds)
        self.cargo(0, "test", MESSAGE_BYTES=str(self.bug.fix), SIM_SEEDS=seeds)
        self.say(f"messages of {self.bug.fix} bytes pass the shrunk scenario and {seeds} seeds")
        self.say("without sim:\n" + self.cargo(0, "run", "--quiet").rstrip())


def seed_of(failure: Path) -> int:
    """Returns the seed in the name of a saved failure."""
    return int(failure.stem.rpartition("-")[2])


def has_symptom(bug: Bug, report: str) -> bool:
    """Looks for the symptom from the first violation on, wherever the lines are wrapped."""
    return bool(re.search(f"(?i:violated).*({bug.symptom})", " ".join(report.split())))


def main() -> None:
    """Repeats the rows that the command line names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bugs", nargs="*", help=f"by default all: {', '.join(BUGS)}")
    parser.add_argument("--sim", default="sim", help="the program to run")
    parser.add_argument("--out", type=Path, default="target/bugs", help="for servers and results")
    parser.add_argument("--first", type=int, nargs="+", default=[0], help="first seeds")
    parser.add_argument("--budget", default="10min", help="the time for shrinking each failure")
    parser.add_argument("--sample", type=int, help="try this many bugs that are quick to find")
    parser.add_argument("--steps", nargs="+", choices=STEPS, default=STEPS, help="by default all")
    options = parser.parse_args()
    names = options.bugs or list(BUGS)
    if unknown := set(names) - set(BUGS):
        parser.error(f"there is no bug {unknown.pop()}; choose from {', '.join(BUGS)}")
    options.sim = str(Path(shutil.which(options.sim) or parser.error("set --sim")).resolve())
    options.out = options.out.resolve()
    options.out.mkdir(parents=True, exist_ok=True)
    if options.sample:
        names = [name for name in names if not (BUGS[name].is_missed or BUGS[name].is_slow)]
        names = random.sample(names, min(options.sample, len(names)))
    for name in names:
        search = RenetSearch if name == "renet-leak" else Search
        search(name, options).run()


if __name__ == "__main__":
    main()
