"""A client for NATS JetStream. It needs nats-py: `pip install nats-py`."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

import asyncio

import nats
from adapter import Body, Client, serve
from nats.js.errors import NotFoundError

STREAM = "events"


class JetStream(Client):
    """A connection to the server on the same node."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.replicas = len(hosts)
        self.loop = asyncio.new_event_loop()
        connecting = nats.connect(f"nats://{host}:4222", allow_reconnect=False)
        self.connection = self.loop.run_until_complete(connecting)
        self.jetstream = self.connection.jetstream(timeout=2)

    def close(self) -> None:
        self.loop.run_until_complete(self.connection.close())
        self.loop.close()

    def handle(self, request: Body) -> Body:
        return self.loop.run_until_complete(self.answer(request))

    async def answer(self, request: Body) -> Body:
        """Handles a request of the workload `unique-ids`, or of the queue."""
        if request["type"] == "setup":
            await self.jetstream.add_stream(name=STREAM, num_replicas=self.replicas)
            return {}
        if request["type"] == "generate":
            acknowledgement = await self.jetstream.publish(STREAM, b"event")
            return {"id": acknowledgement.seq}
        if request["type"] == "enqueue":
            await self.jetstream.publish(STREAM, str(request["value"]).encode())
            return {}
        if request["type"] == "drain":
            last = (await self.jetstream.stream_info(STREAM)).state.last_seq
            values = await asyncio.gather(*map(self.message, range(1, last + 1)))
            return {"value": [value for value in values if value is not None]}
        raise NotImplementedError

    async def message(self, sequence: int) -> int | None:
        """Returns a message from the stream's leader, or None if that does not have it."""
        try:
            return int((await self.jetstream.get_msg(STREAM, sequence)).data or b"")
        except NotFoundError:
            return None


serve(JetStream)
