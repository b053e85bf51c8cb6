"""Runs tests of the installed CPython, and prints their results in the format of `go test -v`.

The arguments are a module of the package `test`, and a pattern for the names of the tests to run.
"""

import re
import sys
import unittest
from collections.abc import Iterator
from importlib import import_module


def cases(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        yield from cases(test) if isinstance(test, unittest.TestSuite) else [test]


def main(module: str, pattern: str) -> None:
    # This skips the tests that need a resource, such as the network or much time.
    vars(import_module("test.support"))["use_resources"] = []
    for test in cases(unittest.defaultTestLoader.loadTestsFromName(f"test.{module}")):
        name = test.id().removeprefix(f"test.{module}.")
        if re.search(pattern, name):
            print(f"=== RUN {name}", flush=True)
            result = unittest.TestSuite([test]).run(unittest.TestResult())
            for _, text in result.errors + result.failures + result.skipped:
                print(text)
            outcome = "FAIL" if not result.wasSuccessful() else "SKIP" if result.skipped else "PASS"
            print(f"\n--- {outcome}: {name}", flush=True)


main(*sys.argv[1:])
