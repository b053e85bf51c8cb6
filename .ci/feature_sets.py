"""Reads the output of `cargo metadata`, and prints the flags for each build of a single library that CI checks."""

import json
import sys
from collections.abc import Iterator

# Users depend on this package alone, and choose any of its features.
ENGINE = "sim-core"


def feature_flags(name: str, features: list[str]) -> Iterator[str]:
    """Yields the flags that select each set of features of a package, beginning with the default one."""
    yield ""
    if "default" in features:
        yield "--no-default-features"
    if name == ENGINE:
        yield from (f"--no-default-features --features {feature}" for feature in features)


def main() -> None:
    """Prints one line for each build."""
    for package in json.load(sys.stdin)["packages"]:
        if any(kind.endswith("lib") for target in package["targets"] for kind in target["kind"]):
            for flags in feature_flags(package["name"], list(package["features"])):
                print("--package", package["name"], flags)


if __name__ == "__main__":
    main()
