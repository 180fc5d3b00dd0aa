// How Play moves through a run: which moment comes next, and how long the present moment stays.
import type { Moment, RunData } from '../data.ts';

// In milliseconds at normal speed.
const BETWEEN_STOPS = 450;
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

/** The step of Play from `moment`, which lies before `last`. The view cannot show the kinds of moment in `skips`. */
export function stepOfPlay(data: RunData, moment: number, last: number, skips: Moment['kind'][]): Step {
  const { line } = data.moments[moment];
  const to = data.moments.findIndex((one, at) => at > moment && (at === last || !skips.includes(one.kind)));
  return { to, wait: line < 0 ? BETWEEN_STOPS : readingTime(data.story[line].sentence) };
}
