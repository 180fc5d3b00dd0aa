// Positions in a run, and the ways from one position to another.
import type { Moment, RunData } from '../data.ts';

/** The picture shows `moment`. The lanes show `row`, which can lie between that moment and the next one. */
export interface Cursor {
  moment: number;
  row: number;
}

/** Returns how many items at the front of a list pass the test. No later item may pass it. */
export function countWhile<Item>(items: readonly Item[], passes: (item: Item) => boolean): number {
  let from = 0;
  let to = items.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (passes(items[middle])) from = middle + 1;
    else to = middle;
  }
  return from;
}

export function cursorAt(data: RunData, moment: number): Cursor {
  const inside = Math.max(0, Math.min(data.moments.length - 1, moment));
  return { moment: inside, row: Math.max(0, data.moments[inside].row) };
}

/** Selects a row. Of several moments at that row, the picture shows the first stop. */
export function cursorAtRow(data: RunData, row: number): Cursor {
  const first = countWhile(data.moments, (moment) => moment.row < row);
  for (let at = first; data.moments[at]?.row === row; at++) {
    if (data.moments[at].line >= 0) return { moment: at, row };
  }
  return { moment: data.moments[first]?.row === row ? first : Math.max(0, first - 1), row };
}

/** The last moment at or before a time. */
export function cursorAtTime(data: RunData, t: number): Cursor {
  return cursorAt(data, countWhile(data.moments, (moment) => moment.t <= t) - 1);
}

/** The last moment at which a row has not happened yet. */
export function cursorBefore(data: RunData, row: number): Cursor {
  return cursorAt(data, countWhile(data.moments, (moment) => moment.row < row) - 1);
}

/** Where a reader starts: just before the first fault, or else at the start of the scenario. */
export function openingCursor(data: RunData): Cursor {
  const start = cursorAtTime(data, -1);
  const fault = data.faults.find((one) => one.row > start.row && one.kind !== 'create_topic');
  return fault ? cursorBefore(data, fault.row) : cursorAtTime(data, 0);
}

export const isStop = ({ line, label }: Moment): boolean => line >= 0 || label !== undefined;

/** The moments at which Back and Next stop, including the end of the run. */
export function stopsOf(data: RunData): number[] {
  return data.moments.flatMap((moment, at) => (isStop(moment) || at === data.moments.length - 1 ? [at] : []));
}

/** The next stop in a direction. Before the first stop, that is the first moment. */
export function stopFrom(stops: number[], moment: number, direction: number): number {
  if (direction > 0) return stops[countWhile(stops, (stop) => stop <= moment)] ?? moment;
  return stops[countWhile(stops, (stop) => stop < moment) - 1] ?? 0;
}
