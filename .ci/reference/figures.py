"""Reads the table of a grid, and decides whether a stored figure still agrees with new measurements."""

from __future__ import annotations

import csv
import re
import statistics
from dataclasses import dataclass
from pathlib import Path

TOLERANCE = 0.1
STANDARD_ERRORS = 4
# A table's 95% confidence intervals reach this many standard errors to each side.
INTERVAL_REACH = 1.96
# A stored interval that is wrong must not widen its own tolerance, so it counts as at most this many measured ones.
WIDEST_INTERVAL = 3
UNITS = {"": 1.0, "%": 0.01, "s": 1.0, "ms": 1e-3, "us": 1e-6, "ns": 1e-9}

# The figures of one cell of a grid, as written, by the name of their column.
Row = dict[str, str]


@dataclass(frozen=True)
class Table:
    """The contents of a `matrix.csv`."""

    columns: list[str]
    labels: list[list[str]]
    rows: list[Row]


def read_table(path: Path, axes: int) -> Table:
    """Reads a table whose first `axes` columns are labels. Raises `ValueError` if it is malformed."""
    with path.open(encoding="utf-8-sig", newline="") as file:
        lines = [(line, record) for line, record in enumerate(csv.reader(file), 1) if record]
    if not lines:
        raise ValueError(f"{path} is empty")
    (_, columns), *records = lines
    for line, record in records:
        if len(record) != len(columns):
            raise ValueError(f"{path}:{line}: this row has {len(record)} columns, but the header has {len(columns)}")
        try:
            for figure in record[axes:]:
                number(figure)
        except ValueError as error:
            raise ValueError(f"{path}:{line}: {error}") from None
    rows = [dict(zip(columns[axes:], record[axes:], strict=True)) for _, record in records]
    return Table(columns, [record[:axes] for _, record in records], rows)


def number(figure: str) -> float | None:
    """Returns a figure in seconds, as a fraction or as a plain number, or `None` if nothing was measured."""
    if figure in ("", "–"):
        return None
    parts = re.fullmatch(r"(-?[0-9][0-9,]*(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?)(.*)", figure)
    if not parts or parts[2] not in UNITS:
        raise ValueError(f'"{figure}" is not a number, a percentage or a duration')
    return float(parts[1].replace(",", "")) * UNITS[parts[2]]


def stated_error(row: Row, column: str) -> float:
    """Returns the standard error of a figure, or 0 if its row does not state one."""
    if column.endswith(" sigmas"):
        return 1.0
    quantity = column.removesuffix(" low").removesuffix(" high")
    low, high = (number(row.get(f"{quantity} {end}", "")) for end in ("low", "high"))
    return 0.0 if low is None or high is None else (high - low) / (2 * INTERVAL_REACH)


def agrees(stored: Row, column: str, measurements: list[Row]) -> bool:
    """Whether the mean of the measurements is within 10% or four standard errors of the stored figure.

    Each measurement has as many seeds as the stored row, so their standard deviation estimates the standard error of a
    figure for which the row states none, such as a percentile.
    """
    expected = number(stored[column])
    values = [value for row in measurements if (value := number(row.get(column, ""))) is not None]
    if expected is None:
        return len(values) < len(measurements)
    if not values:
        return False
    error = stated_error(stored, column)
    if measured := max(stated_error(row, column) for row in measurements):
        error = min(error, WIDEST_INTERVAL * measured)
    error = error or (statistics.stdev(values) if len(values) > 1 else 0.0)
    return abs(statistics.fmean(values) - expected) <= max(TOLERANCE * abs(expected), STANDARD_ERRORS * error)
