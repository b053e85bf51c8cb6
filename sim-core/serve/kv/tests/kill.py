"""Kills real processes of `kv` under load, and prints the history for `sim check`: kill.py KV ROUNDS

Each round kills one, two or all three nodes, restarts them, and waits until each has acknowledged a write.
"""

from __future__ import annotations

import itertools
import json
import random
import socket
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from http.client import HTTPException

from adapter import Refused
from client import Kv

HOST, NODES, CLIENTS, KEYS = "127.0.0.1", 3, 4, 3
PATIENCE_SECONDS = 60


class Cluster:
    """Three processes on loopback."""

    def __init__(self, program: str, folder: str) -> None:
        with ExitStack() as stack:
            sockets = [stack.enter_context(socket.create_server((HOST, 0))) for _ in range(2 * NODES)]
            ports = [it.getsockname()[1] for it in sockets]
        self.program, self.folder, self.http_ports = program, folder, ports[:NODES]
        self.peers = ",".join(f"{HOST}:{port}" for port in ports[NODES:])
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        for node in range(NODES):
            subprocess.run(self.command("create", node), check=True)

    def command(self, verb: str, node: int) -> list[str]:
        place = ["--id", str(node), "--data", f"{self.folder}/{node}"]
        return [self.program, verb, "--cluster", "kill", "--nodes", self.peers, *place]

    def start(self, node: int) -> None:
        options = ["--http", f"{HOST}:{self.http_ports[node]}", "--snapshot-after", "20"]
        self.processes[node] = subprocess.Popen(self.command("open", node) + options)

    def close(self) -> None:
        self.kill(list(self.processes))

    def kill(self, nodes: list[int]) -> None:
        for node in nodes:
            self.processes[node].kill()
        for node in nodes:
            self.processes.pop(node).wait()


class Load:
    """Clients that send requests to random nodes, and print them."""

    def __init__(self, ports: list[int]) -> None:
        self.ports = ports
        self.has_written = [threading.Event() for _ in ports]
        self.stopped = threading.Event()
        self.numbers = itertools.count(1)
        self.output = threading.Lock()

    def record(self, operation: dict[str, object], kind: str) -> None:
        with self.output:
            print(json.dumps({**operation, "type": kind, "time": time.monotonic_ns()}))

    def run(self) -> None:
        while not self.stopped.wait(random.uniform(0, 0.04)):
            node = random.randrange(NODES)
            try:
                client = Kv(HOST, [], self.ports[node])
            except OSError:
                continue
            with closing(client):
                self.request(client, node)

    def request(self, client: Kv, node: int) -> None:
        number, key, is_write = next(self.numbers), random.randrange(KEYS), random.random() < 0.5
        # A process may not continue after an unknown outcome, so each request has its own.
        operation: dict[str, object] = {"process": number, "key": key, "f": "read", "value": None}
        if is_write:
            operation.update(f="write", value=number)
        self.record(operation, "invoke")
        try:
            if is_write:
                client.write(key, number)
                self.has_written[node].set()
            else:
                operation["value"] = client.read(key)
        except Refused:
            self.record(operation, "fail")
        except (OSError, HTTPException):
            self.record(operation, "info")
        else:
            self.record(operation, "ok")

    def await_writes(self) -> None:
        for event in self.has_written:
            event.clear()
        for node, event in enumerate(self.has_written):
            if not event.wait(PATIENCE_SECONDS):
                sys.exit(f"node {node} acknowledges no write")


def main(program: str, rounds: int) -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        closing(Cluster(program, folder)) as cluster,
        ThreadPoolExecutor(CLIENTS) as pool,
    ):
        for node in range(NODES):
            cluster.start(node)
        load = Load(cluster.http_ports)
        clients = [pool.submit(load.run) for _ in range(CLIENTS)]
        try:
            load.await_writes()
            for _ in range(rounds):
                time.sleep(random.uniform(0, 0.2))
                victims = random.sample(range(NODES), random.randint(1, NODES))
                cluster.kill(victims)
                time.sleep(random.uniform(0, 0.3))
                for node in victims:
                    cluster.start(node)
                load.await_writes()
        finally:
            load.stopped.set()
        for client in clients:
            client.result()


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
