// The addresses of a report: "#e12" is the twelfth event, "#f1" the first fault, "#m7" a moment, and "#key" the key
// moment. The members that name the view follow.
import type { RunData } from '../data.ts';
import type { Run } from '../lanes/run.js';
import { type Cursor, cursorAt, cursorAtRow } from '../stage/cursor.ts';

export function cursorOfAddress(run: Run, hash: string): Cursor | undefined {
  const data: RunData = run.data;
  if (hash === '#key') return cursorAt(data, data.key);
  const [, kind, digits] = /^#([efm])(\d+)(?:&|$)/.exec(hash) ?? [];
  const number = Number(digits);
  if (kind === 'm') return number < data.moments.length ? cursorAt(data, number) : undefined;
  if (kind === 'f') return data.faults[number - 1] && cursorAtRow(data, data.faults[number - 1].row);
  return kind && number >= 1 && number <= data.events ? cursorAtRow(data, run.rowOfEvent(number)) : undefined;
}

export function addressOfCursor(run: Run, { moment, row }: Cursor, isInLanes: boolean): string {
  const data: RunData = run.data;
  // Several moments can share a row, and only the picture tells them apart.
  if (!isInLanes && cursorAtRow(data, row).moment !== moment) return `#m${moment}`;
  return run.isFault(row) ? `#f${data.faults.findIndex((one) => one.row === row) + 1}` : `#e${run.number[row]}`;
}
