"""Uses the length of a durable queue as an ID, so that a lost message repeats an ID."""

import pika
from adapter import Body, Client, serve


class RabbitMq(Client):
    def __init__(self, host: str, hosts: list[str]) -> None:
        self.channel = pika.BlockingConnection().channel()
        self.channel.confirm_delivery()

    def handle(self, request: Body) -> Body:
        length = self.channel.queue_declare("ids", durable=True).method.message_count
        if request["type"] == "setup":
            return {}
        self.channel.basic_publish("", "ids", b"", pika.BasicProperties(delivery_mode=2))
        return {"id": length}


serve(RabbitMq)
