"""Registers in a MongoDB replica set."""

import pymongo
from adapter import Client, Refused, serve


class MongoDb(Client):
    def __init__(self, host: str, hosts: list[str]) -> None:
        self.host, self.hosts = host, hosts
        self.registers = pymongo.MongoClient(
            hosts, replicaSet="rs", w="majority", readConcernLevel="linearizable", connect=False
        ).test.registers

    def setup(self) -> None:
        with pymongo.MongoClient(self.host, directConnection=True) as local:
            state = local.admin.command("isMaster")
            if self.host == self.hosts[0] and "setName" not in state:
                members = [{"_id": i, "host": host} for i, host in enumerate(self.hosts)]
                settings = {"electionTimeoutMillis": 1500, "heartbeatIntervalMillis": 500}
                config = {"_id": "rs", "members": members, "settings": settings}
                local.admin.command("replSetInitiate", config)
        if "primary" not in state or not (state["ismaster"] or state["secondary"]):
            raise Refused("the replica set has not formed yet")

    def read(self, key: int) -> int | None:
        document = self.registers.find_one({"_id": key})
        return int(document["value"]) if document else None

    def write(self, key: int, value: int) -> None:
        self.registers.replace_one({"_id": key}, {"value": value}, upsert=True)


serve(MongoDb)
