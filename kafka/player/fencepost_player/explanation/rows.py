"""The rows of a trace, and the choice among them."""

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator
from enum import IntEnum
from typing import NamedTuple


class Weight(IntEnum):
    """A row competes with one of a tenth of its weight that is ten times as far from the wrong state."""

    DECISIVE = 1  # a committed change, the fate of a process, a removal of records, an error
    NOTABLE = 12  # a request, a warning, or a line that the boot has not logged
    ROUTINE = 150


class Row(NamedTuple):
    t: float  # wall-clock seconds
    who: str
    what: str
    weight: Weight
    # The rows of a stream that follow each other with an equal `state` differ only in their offsets.
    stream: Hashable = None
    state: Hashable = None


_NEAR = 1.0  # seconds; nearer rows do not count as more relevant


def _runs(rows: Iterable[Row]) -> Iterator[list[Row]]:
    current: dict[Hashable, list[Row]] = {}
    for row in rows:
        run = current.get(row.stream)
        if row.stream is not None and run is not None and run[-1].state == row.state:
            run.append(row)
            continue
        current[row.stream] = run = [row]
        yield run


def condensed(rows: Iterable[Row], wrong_at: float) -> list[Row]:
    """Keeps the first and the last row of each run, in the order of time. The wrong state ends every run."""
    by_time = sorted(rows, key=lambda row: row.t)
    order = {id(row): place for place, row in enumerate(by_time)}
    before = [row for row in by_time if row.t <= wrong_at]
    after = by_time[len(before) :]
    kept = []
    for first, *others in [*_runs(before), *_runs(after)]:
        kept.append((order[id(first)], first))
        for last in others[-1:]:
            count = f" (after {len(others) - 1} more of this kind)" if len(others) > 1 else ""
            kept.append((order[id(last)], last._replace(what=last.what + count)))
    return [row for _, row in sorted(kept, key=lambda each: each[0])]


def most_relevant(rows: list[Row], wrong_at: float, count: int) -> set[int]:
    """Returns the places of that many rows. Each row of a stream makes the more distant ones dearer."""
    costs, nearer = {}, Counter[Hashable]()
    for place in sorted(range(len(rows)), key=lambda each: abs(rows[each].t - wrong_at)):
        row = rows[place]
        repetition = 1 if row.stream is None else 1 + nearer[row.stream]
        costs[place] = row.weight * (abs(row.t - wrong_at) + _NEAR) * repetition
        nearer[row.stream] += 1
    return {*sorted(costs, key=costs.__getitem__)[:count]}
