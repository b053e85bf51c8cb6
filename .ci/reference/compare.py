"""Runs a grid, and compares its table with the one in results/reference.

A figure passes within 10% or four standard errors of the stored one, whichever is wider. If one does not, its cell runs
eight more times on other seeds, and the mean of those measurements decides. They also give the standard errors that the
table does not state.
"""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from figures import Row, agrees, read_table

STORED = Path("results/reference")
REPETITIONS = 8


def run_grid(command: list[str], out: Path) -> tuple[Path, int]:
    """Runs a grid in a new results folder. Returns the path of its table, and the exit code."""
    code = subprocess.run([*command, "--quiet", "--out", out], stdout=subprocess.DEVNULL, check=False).returncode
    tables = list(out.rglob("matrix.csv"))
    if len(tables) != 1:
        sys.exit(f"`{' '.join(command)}` exited with {code}, and wrote {len(tables)} tables instead of one")
    return tables[0], code


def repeat_cell(command: list[str], overrides: list[str], seeds: int) -> list[Row]:
    """Measures one cell of a grid several times, each time with this many seeds that no other measurement has used."""
    ranges = ", ".join(f"{index * seeds}..{(index + 1) * seeds}" for index in range(1, REPETITIONS + 1))
    settings = ["matrix=null", *overrides, f"matrix={{ run.seeds: [{ranges}] }}"]
    with tempfile.TemporaryDirectory() as out:
        table, _ = run_grid([*command, *(f"--set={setting}" for setting in settings)], Path(out))
        return read_table(table, 1).rows


def differences(command: list[str], stored_table: Path, new_table: Path) -> list[str]:
    """Describes each stored figure that the measurements contradict. `command` runs the grid on its own seeds."""
    grid = json.loads(new_table.with_suffix(".json").read_text(encoding="utf-8"))
    stored, new = (read_table(table, len(grid["axes"])) for table in (stored_table, new_table))
    if (stored.columns, stored.labels) != (new.columns, new.labels):
        names = [{*table.columns, *(", ".join(label) for label in table.labels)} for table in (stored, new)]
        odd = "; ".join(sorted(names[0] ^ names[1])) or "their order"
        return [f"{new_table} has other columns or rows: {odd}"]

    found = []
    for cell, stored_row, new_row in zip(grid["cells"], stored.rows, new.rows, strict=True):
        doubtful = [column for column in stored_row if not agrees(stored_row, column, [new_row])]
        if not doubtful:
            continue
        label = ", ".join(cell["values"])
        print(f"repeating ({label}) for: {', '.join(doubtful)}", flush=True)
        repeated = repeat_cell(command, cell["overrides"], cell["seeds"])
        for column in doubtful:
            if not agrees(stored_row, column, repeated):
                others = " ".join(row.get(column) or "–" for row in repeated)
                found.append(
                    f"({label}) {column}: {stored_row[column] or '–'} is stored, but {new_row[column] or '–'} was "
                    f"measured, and on other seeds {others}"
                )
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--sim", required=True, help="the binary")
    parser.add_argument("--out", required=True, type=Path, help="the folder in which to keep the new results")
    parser.add_argument("--seeds", help="as for `sim run`, which also gets all other arguments")
    options, arguments = parser.parse_known_args()

    if not STORED.is_dir():
        parser.error(f"there is no folder {STORED}; run this from the root of the repository")
    if not shutil.which(options.sim):
        parser.error(f"`{options.sim}` is not an executable; give its path, such as target/release/sim")

    command = [options.sim, "run", *arguments]
    options.out.mkdir(parents=True, exist_ok=True)
    out = Path(tempfile.mkdtemp(dir=options.out))
    new_table, code = run_grid(command + (["--seeds", options.seeds] if options.seeds else []), out)
    if code != 0:
        sys.exit(f"the grid did not pass: its exit code is {code}, and {new_table.with_suffix('.json')} has the reasons")

    stored_table = STORED / new_table.relative_to(out)
    if not stored_table.is_file():
        sys.exit(f"{stored_table} does not exist; record it as {STORED}/README.md describes")
    try:
        found = differences(command, stored_table, new_table)
    except ValueError as error:
        sys.exit(f"{error}; restore the table, or record it again as {STORED}/README.md describes")
    if found:
        print(*(f"{stored_table}: {difference}" for difference in found), sep="\n", file=sys.stderr)
        sys.exit(f"Find the cause. If the change is intended, record the table again as {STORED}/README.md describes.")
    print(f"{stored_table} agrees with the measurements")


if __name__ == "__main__":
    main()
