// How Play moves through a run: which moment comes next, and how long the present moment stays. Routine traffic flows
// without pauses under a steady headline, and Play waits only at the sentences that should be read.
import type { Moment, RunData } from '../data.ts';
import { SECOND } from './words.ts';

// In milliseconds at normal speed.
const PER_MOVE = 430;
const PER_SIMULATED_SECOND = 450;
const PER_FRAME = 16;
const AT_A_STOP = 900;
const PER_LETTER = 22;

export interface Step {
  to: number;
  /** In milliseconds at normal speed. */
  wait: number;
}

/** The milliseconds that a reader needs for a sentence. */
export function readingTime(sentence: string): number {
  return AT_A_STOP + PER_LETTER * sentence.length;
}

/** Whether a view that skips these kinds has nothing to say about the moment. Every view follows a written record. */
export function isSkipped({ kind, weight, label }: Moment, skips: Moment['kind'][]): boolean {
  return skips.includes(kind) && !(weight === 'news' && label !== undefined);
}

export const isRoutine = ({ line, weight }: Moment): boolean => line < 0 && weight !== 'news';

/** The step of Play from `moment`, which lies before `last`. The view cannot show the kinds of moment in `skips`. */
export function stepOfPlay(data: RunData, moment: number, last: number, skips: Moment['kind'][]): Step {
  const now = data.moments[moment];
  const to = data.moments.findIndex((one, at) =>
    at > moment && (at === last || (one.weight !== 'minor' && !isSkipped(one, skips))));
  if (!isRoutine(now)) return { to, wait: readingTime(now.says ?? data.story[now.line].sentence) };
  if (now.kind) return { to, wait: PER_MOVE };
  const seconds = Math.min(1, (data.moments[to].t - now.t) / SECOND);
  return { to, wait: Math.max(PER_FRAME, seconds * PER_SIMULATED_SECOND) };
}
