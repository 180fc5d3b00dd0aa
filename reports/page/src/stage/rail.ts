// The geometry of the time bar. A place is counted in stops: 2.5 lies halfway between the third and the fourth stop.
import type { AppliedFault, RunData } from '../data.ts';
import type { Run } from '../lanes/run.js';
import { countWhile, cursorAtRow } from './cursor.ts';

/**
 * Moments between two stops are spread evenly, and keep clear of both stops. Their times would be a worse measure,
 * because the place of the cursor would then tell when the next stop comes.
 */
export function placeOf(stops: number[], moment: number): number {
  const before = countWhile(stops, (stop) => stop <= moment) - 1;
  const from = stops[before] ?? -1;
  return from === moment ? before : before + 0.2 + (0.6 * (moment - from)) / (stops[before + 1] - from);
}

/** The first of `count` stops that the bar shows. The cursor stays at the right end until later stops may be shown. */
export function firstShown(place: number, lastVisible: number, count: number): number {
  const centred = Math.ceil(place) - Math.floor((count - 1) / 2);
  return Math.max(Math.min(0, Math.floor(place)), Math.min(centred, lastVisible - count + 1));
}

export interface Band {
  fault: AppliedFault;
  /** The whole text of the fault. */
  text: string;
  /** The time and the moment at which the fault begins. */
  t: number;
  moment: number;
  /** The moment at which the fault is undone. It is Infinity if the run ends first. */
  ends: number;
}

export function bandsOf(run: Run): Band[] {
  const data: RunData = run.data;
  const bands: Band[] = [];
  const running = new Map<number, Band>();
  for (const fault of data.faults) {
    const { moment } = cursorAtRow(data, fault.row);
    const begun = running.get(fault.of);
    if (fault.undo) {
      if (begun) begun.ends = moment;
      running.delete(fault.of);
    } else if (run.t[fault.row] >= 0 || fault.kind !== 'create_topic') {
      const ends = fault.lasts === undefined ? moment : Infinity;
      // A fault that shares a story line with another one has no moment of its own.
      const begins = data.moments[moment].row < fault.row ? moment + 1 : moment;
      const band = { fault, text: run.label(fault.row), t: run.t[fault.row], moment: begins, ends };
      bands.push(band);
      running.set(fault.of, band);
    }
  }
  return bands;
}

export interface PlacedBand extends Band {
  /** The text, or a shorter wording of it. */
  label: string;
  /** In rem from the left end of the bar. */
  left: number;
  width: number;
  /** Where the fault is in force. The rest of the width makes room for the text. */
  from: number;
  length: number;
  level: number;
}

/** One way to draw a band. */
export type Shape = Omit<PlacedBand, 'level'>;

/**
 * Stacks bands so that none covers another, and returns those that found room. Earlier bands are served first, and each
 * takes the first of its shapes that has room.
 */
export function stack(bands: Shape[][], levels: number): PlacedBand[] {
  const placed: PlacedBand[] = [];
  const lowest = (band: Shape) => {
    const taken = placed.filter((one) => one.left < band.left + band.width && band.left < one.left + one.width);
    let level = 0;
    while (taken.some((one) => one.level === level)) level++;
    return { ...band, level };
  };
  for (const shapes of bands) {
    const fitting = shapes.map(lowest).find(({ level }) => level < levels);
    if (fitting) placed.push(fitting);
  }
  return placed;
}
