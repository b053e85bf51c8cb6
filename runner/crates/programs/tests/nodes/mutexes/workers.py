"""Two workers use locks in the way that the first argument names. With a second argument, the program exits without them."""

import queue
import sys
import threading
import time

MODE = sys.argv[1]
LOCKS = [threading.RLock() if MODE == "recursive" else threading.Lock() for _ in range(2)]
CHANGED = threading.Condition()


def wait() -> None:
    with LOCKS[0], LOCKS[0]:
        pass


def work(first: int) -> None:
    if MODE == "wait":
        wait()
    if MODE == "notified":
        with CHANGED:
            CHANGED.wait()
    while True:
        with LOCKS[first]:
            time.sleep(0.05)
            if MODE == "idle":
                (queue.Queue() if first else queue.SimpleQueue()).get()
            with LOCKS[1 - first]:
                pass


for me in range(2):
    worker = threading.Thread(target=work, args=[0 if MODE == "ordered" else me], daemon=True)
    worker.start()
    threading.Thread(target=worker.join, daemon=True).start()
for _ in range(5 if sys.argv[2:] else sys.maxsize):
    time.sleep(0.4)
    if MODE == "notified":
        CHANGED.acquire()
        CHANGED.notify_all()
    print("round")
