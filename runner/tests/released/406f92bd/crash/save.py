"""Saves one version of a file after another, and prints the number of each that is safe."""

import os

for version in range(1, 21):
    with open("state.new", "w") as file:
        file.write(str(version))
        file.flush()
        if os.environ["SYNC"] == "yes":
            os.fsync(file.fileno())
    os.rename("state.new", "state")
    directory = os.open(".", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)
    print(version)
