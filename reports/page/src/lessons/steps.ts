// A lesson as the list of screens that a learner goes through, and the positions of those screens in a run.
import type { RunData } from '../data.ts';
import { countWhile } from '../stage/cursor.ts';
import type { Lesson, Question, Round, RunPoint } from './requests.ts';

export interface QuestionStep {
  kind: 'ask' | 'reveal';
  part: number;
  round: Round;
  question: Question;
}
export type Step = QuestionStep | { kind: 'intro'; part: number; round: Round } | { kind: 'end'; part: number };

export function stepsOf(lesson: Lesson): Step[] {
  const steps = lesson.parts.flatMap(({ rounds }, part): Step[] => [
    { kind: 'intro', part, round: rounds[0] },
    ...rounds.flatMap((round) => (['ask', 'reveal'] as const).flatMap((kind) =>
      round.questions.map((question) => ({ kind, part, round, question })),
    )),
  ]);
  return [...steps, { kind: 'end', part: lesson.parts.length - 1 }];
}

export function questionsOf(lesson: Lesson): Question[] {
  return lesson.parts.flatMap(({ rounds }) => rounds.flatMap(({ questions }) => questions));
}

/** Several moments can show the same step. Returns the last stop among them, because a stop has a story line. */
function stopLike({ moments }: RunData, moment: number): number {
  const { t, row } = moments[moment];
  let shown = moment;
  for (let at = countWhile(moments, (one) => one.row < row); moments[at]?.row === row; at++) {
    if (moments[at].t === t && moments[at].line >= 0) shown = at;
  }
  return shown;
}

/** The last moment that shows nothing after a point. */
export function momentUpTo(data: RunData, point: RunPoint): number {
  return stopLike(data, Math.max(0, countWhile(data.moments, ({ t, row }) => t <= point.t && row <= point.row) - 1));
}

/** The first moment that shows a point. */
export function momentShowing(data: RunData, point: RunPoint): number {
  const before = countWhile(data.moments, ({ t, row }) => t < point.t || row < point.row);
  return stopLike(data, Math.min(data.moments.length - 1, before));
}
