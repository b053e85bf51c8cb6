"""Tests the comparison of stored tables. SIM names the binary, and the current folder is the repository."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from figures import agrees, number, stated_error

SCRIPT = Path(__file__).with_name("compare.py").resolve()
GRID = """
protocol: raft
nodes: 3
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 50/s, timeout: 1s, mix: { put: 50%, get: 50% } }
matrix: { network.loss: [0%, 5%] }
run: { for: 3s }
expect: { always: [linearizable] }
"""


class Figures(unittest.TestCase):
    def test_units_are_converted(self) -> None:
        figures = ["24.0ms", "1,200s", "50.0%", "-0.46", "–", ""]
        self.assertEqual([number(it) for it in figures], [0.024, 1200, 0.5, -0.46, None, None])
        self.assertRaises(ValueError, number, "3 hops")

    def test_a_precise_figure_may_differ_by_a_tenth(self) -> None:
        stored = {"x": "100", "x low": "99.9", "x high": "100.1"}
        results = [agrees(stored, "x", [{"x": it}]) for it in ("89", "91", "109", "111")]
        self.assertEqual(results, [False, True, True, False])

    def test_an_imprecise_figure_may_differ_by_four_standard_errors(self) -> None:
        stored = {"x": "100", "x low": "80.4", "x high": "119.6"}
        self.assertAlmostEqual(stated_error(stored, "x high"), 10)
        results = [agrees(stored, "x", [{"x": it}]) for it in ("59", "61", "139", "141")]
        self.assertEqual(results, [False, True, True, False])

    def test_a_wrong_interval_does_not_widen_its_own_tolerance(self) -> None:
        measured = {"x": "100", "x low": "99", "x high": "101"}
        stored = {"x": "200", "x low": "99", "x high": "1010"}
        self.assertEqual([agrees(stored, it, [measured]) for it in stored], [False, True, False])

    def test_repetitions_give_the_error_of_a_percentile(self) -> None:
        repeated = [{"p99": it} for it in ("90ms", "100ms", "110ms")]
        results = [agrees({"p99": it}, "p99", repeated) for it in ("59ms", "61ms", "139ms", "141ms")]
        self.assertEqual(results, [False, True, True, False])

    def test_a_missing_figure_only_agrees_with_a_missing_one(self) -> None:
        self.assertTrue(agrees({"x": ""}, "x", [{"x": "1"}, {"x": ""}]))
        self.assertFalse(agrees({"x": ""}, "x", [{"x": "1"}]))
        self.assertFalse(agrees({"x": "0"}, "x", [{"x": ""}]))


class Command(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.sim = str(Path(os.environ["SIM"]).resolve())
        (self.folder / "grid.yaml").write_text(GRID)
        record = [self.sim, "run", "grid.yaml", "--seeds", "100..105", "--out", "results/reference"]
        subprocess.run(record, cwd=self.folder, capture_output=True, check=True)
        self.table = self.folder / "results/reference/grid/matrix.csv"

    def compare(self, *flags: str) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-B", str(SCRIPT), "--sim", self.sim, "--out", "new", "grid.yaml", "--seeds", "5"]
        return subprocess.run([*command, *flags], cwd=self.folder, capture_output=True, text=True, check=False)

    def assert_fails(self, message: str, *flags: str) -> None:
        compared = self.compare(*flags)
        self.assertEqual(compared.returncode, 1)
        self.assertIn(message, compared.stderr)

    def test_a_table_of_other_seeds_passes(self) -> None:
        compared = self.compare()
        self.assertEqual(compared.returncode, 0, compared.stderr)

    def test_a_wrong_figure_fails(self) -> None:
        header, first, second = self.table.read_text().splitlines()
        label, _, *others = second.split(",")
        self.table.write_text("\n".join([header, first, ",".join([label, "20.0", *others])]))
        self.assert_fails("(5%) messages: 20.0 is stored")

    def test_a_table_from_a_spreadsheet_passes(self) -> None:
        self.table.write_text(self.table.read_text() + "\n", encoding="utf-8-sig", newline="\r\n")
        self.assertEqual(self.compare().returncode, 0)

    def test_a_malformed_row_is_named(self) -> None:
        self.table.write_text(self.table.read_text() + "<<<<<<< HEAD\n")
        self.assert_fails("matrix.csv:4: this row has 1 columns")

    def test_a_slower_system_fails(self) -> None:
        self.assert_fails("(0%) half in:", "--set", "network.latency=5ms..15ms")

    def test_a_missing_row_fails(self) -> None:
        self.table.write_text("\n".join(self.table.read_text().splitlines()[:-1]))
        self.assert_fails("other columns or rows")

    def test_a_grid_that_does_not_pass_fails(self) -> None:
        self.assert_fails("did not pass", "--set", "network.latency=2s")


if __name__ == "__main__":
    unittest.main()
