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
    ...rounds.flatMap((round) =>
      (['ask', 'reveal'] as const).flatMap((kind) => round.questions.map((question) => ({ kind, part, round, question }))),
    ),
  ]);
  return [...steps, { kind: 'end', part: lesson.parts.length - 1 }];
}

export function questionsOf(lesson: Lesson): Question[] {
  return lesson.parts.flatMap(({ rounds }) => rounds.flatMap(({ questions }) => questions));
}

/** The last moment that shows nothing after a point. */
export function momentUpTo(data: RunData, point: RunPoint): number {
  return Math.max(0, countWhile(data.moments, ({ t, row }) => t <= point.t && row <= point.row) - 1);
}

/** The first moment that shows a point. If that step has story lines, the moment is the stop of the last line. */
export function momentShowing(data: RunData, point: RunPoint): number {
  const { moments } = data;
  const first = Math.min(moments.length - 1, countWhile(moments, ({ t, row }) => t < point.t || row < point.row));
  let shown = first;
  for (let at = first; moments[at]?.t === moments[first].t && moments[at].row === moments[first].row; at++) {
    if (moments[at].line >= 0) shown = at;
  }
  return shown;
}
