"""A customer of the web shop."""

from urllib.request import urlopen

from adapter import Client, reached, serve


def call(order: int, body: bytes | None = None) -> bytes:
    """Sends a GET request, or a POST request if there is a body."""
    with urlopen(f"http://shop:8000/{order}", body, timeout=0.5) as response:
        return bytes(response.read())


class Customer(Client):
    def buy(self, key: int, order: int) -> None:
        try:
            call(order, b"")
        except OSError:
            reached("retried")
            call(order, b"")
        charges = int(call(order))
        assert charges == 1, f"order {order} was charged {charges} times"


serve(Customer)
