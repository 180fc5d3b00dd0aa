// The pictures of one screen of a lesson. Back and Next go through them, and an answer plays them up to its proof.
import type { RunData } from '../data.ts';
import type { Direction } from '../picture/layers.ts';
import { clusterAt } from '../picture/scene.ts';
import { cursorAtTime } from '../stage/cursor.ts';
import { linesBehind, sentencesIn } from '../stage/plain_why.tsx';
import type { Causes } from '../stage/why.tsx';
import type { Part, PlayedStep, Round, Verdict } from './requests.ts';
import { momentShowing, momentUpTo, type QuestionStep } from './steps.ts';

export interface Beat extends Direction {
  moment: number;
  isProof?: boolean;
}

const PLAYED_CAUSES_MAX = 5;

const beatAt = (moment: number, { headline, subjects, layers }: Direction): Beat =>
  ({ moment, headline, subjects, layers });

const curtainOf = (data: RunData, { curtain }: Round) =>
  (curtain ? momentUpTo(data, curtain) : cursorAtTime(data, 0).moment);

/** A watch that does not fire before the moment `last` is left out. */
function namedBeats(data: RunData, steps: PlayedStep[], last: number): Beat[] {
  const beats: Beat[] = [];
  for (const step of steps) {
    const shown = momentShowing(data, step.point);
    const after = beats.at(-1)?.moment ?? shown;
    const moment = step.is_watch ? data.moments.findIndex(({ kind }, at) => at > after && kind === 'watch') : shown;
    if (step.is_watch && (moment < 0 || moment > last)) continue;
    beats.push({ ...beatAt(moment, step), isProof: step.is_proof });
  }
  return beats;
}

export function beatsOfIntro(data: RunData, part: Part): Beat[] {
  const curtain = curtainOf(data, part.rounds[0]);
  return [beatAt(Math.min(cursorAtTime(data, 0).moment, curtain), part), ...namedBeats(data, part.steps, curtain)];
}

export function beatOfQuestion(data: RunData, { round, question }: QuestionStep): Beat {
  return beatAt(curtainOf(data, round), question);
}

/** What the run shows at the proof, if the sentence of that moment is about the whole cluster instead. */
export function findingAtProof(data: RunData, verdict: Verdict): string | undefined {
  const moment = momentShowing(data, verdict.proof);
  const { says, kind } = data.moments[moment];
  const { headline: { stress = '' }, reasons } = clusterAt(data.scene, moment);
  // A sentence about the whole cluster is no proof, unless it tells of a controller.
  const isGeneral = !kind && says?.includes(stress) && !(reasons.length > 0 && stress.includes('controller'));
  return isGeneral ? sentencesIn(verdict.finding).at(0) : undefined;
}

/** The proof's own line of the story, or else the latest line behind the proof. Its causes are the steps to play. */
export function rowToExplain(data: RunData, verdict: Verdict): number | undefined {
  const lines = linesBehind(data, momentShowing(data, verdict.proof));
  return lines.length > 0 ? data.story[Math.max(...lines)].row : undefined;
}

interface AnswerBeats {
  step: QuestionStep;
  verdict: Verdict;
  /** The round that follows in the same part. */
  next?: Round;
  /** Those of `rowToExplain`, if the lesson names no steps. */
  causes?: Causes;
}

/** The lesson's own steps, or else the steps that "Why?" finds between the question and the proof. */
export function beatsOfAnswer(data: RunData, { step, verdict, next, causes }: AnswerBeats): Beat[] {
  const proof = momentShowing(data, verdict.proof);
  const named = namedBeats(data, verdict.steps ?? [], next?.curtain ? curtainOf(data, next) : Infinity);
  const unnamed = { ...step.question, headline: '' };
  const curtain = curtainOf(data, step.round);
  const lines = new Set([...linesBehind(data, proof, causes), ...causes?.lines ?? []]);
  const found = [...lines].map((line) => data.moments.findIndex((one) => one.line === line))
    .filter((moment) => curtain < moment && moment < proof).slice(0, PLAYED_CAUSES_MAX).sort((a, b) => a - b);
  const beats = named.length > 0 ? named
    : [...found.map((moment) => beatAt(moment, unnamed)), { ...beatAt(proof, unnamed), isProof: true }];
  const finding = findingAtProof(data, verdict) ?? '';
  return beats.map((beat) => (beat.isProof && !beat.headline ? { ...beat, headline: finding } : beat));
}
