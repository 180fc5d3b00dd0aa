// What the stage shows after an answer.
import { clusterAt } from '../picture/scene.ts';
import { isStop } from '../stage/cursor.ts';
import { sentencesIn, type WhyOfLesson } from '../stage/plain_why.tsx';
import type { Tour } from '../stage/player.ts';
import { firstCursor, limitOf, type Progress } from './progress.ts';
import { momentShowing } from './steps.ts';

const TOUR_STOPS_MAX = 8;

/** The run plays through what follows from the answer, up to the next fault or the next question. */
export function tourOf(progress: Progress): Tour {
  const { steps, at, ran: { run } } = progress;
  const { moment: from, row } = firstCursor(progress, run);
  if (steps[at].kind !== 'reveal' || steps[at + 1].kind === 'reveal') return { from, to: from };
  const limit = limitOf(progress) ?? Infinity;
  const later = run.moments.flatMap((one, i) => (i > from && i <= limit && isStop(one) ? [{ ...one, i }] : []));
  const fault = run.faults.find((one) => one.row > Math.max(row, later.at(0)?.row ?? 0));
  const stops = later.filter((one) => !fault || one.row < fault.row).slice(0, TOUR_STOPS_MAX);
  return { from, to: Math.max(stops.at(-1)?.i ?? from, whyOf(progress).moment ?? from) };
}

export function whyOf({ steps, at, verdicts, ran: { run } }: Progress): WhyOfLesson {
  const step = steps[at];
  const verdict = step.kind === 'reveal' ? verdicts[step.question.id] : undefined;
  if (!verdict) return { hidesRules: step.kind !== 'end' };
  const moment = momentShowing(run, verdict.proof);
  const { says, kind } = run.moments[moment];
  const { headline: { stress = '' }, reasons } = clusterAt(run.scene, moment);
  // A sentence about the whole cluster is no proof, unless it tells of a controller.
  const isGeneral = !kind && says?.includes(stress) && !(reasons.length > 0 && stress.includes('controller'));
  return { moment, reason: verdict.reason, finding: isGeneral ? sentencesIn(verdict.finding).at(0) : undefined };
}
