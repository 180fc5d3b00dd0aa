// The pictures of one screen of a lesson. Back and Next go through them, and an answer plays them up to its proof.
import type { RunData } from '../data.ts';
import type { Direction } from '../picture/layers.ts';
import { clusterAt } from '../picture/scene.ts';
import { cursorAtTime } from '../stage/cursor.ts';
import { linesBehind, sentencesIn } from '../stage/plain_why.tsx';
import type { Causes } from '../stage/why.tsx';
import type { Part, PlayedStep, Round, Subjects, Verdict } from './requests.ts';
import { momentShowing, momentUpTo, type QuestionStep } from './steps.ts';

export interface Beat extends Direction {
  moment: number;
  isProof?: boolean;
  /** The ids of terms. Unless the whole stage is shown, their meanings replace the picture. */
  introduces?: string[];
}

const PLAYED_CAUSES_MAX = 5;

const beatAt = (moment: number, { headline, subjects, layers, partition, picture }: Direction): Beat =>
  ({ moment, headline, subjects, layers, partition, picture });

/** Fills in what the lesson has not named. */
function withSubjects(beat: Beat, { partition, nodes }: Subjects): Beat {
  const subjects = beat.subjects.length > 0 ? beat.subjects : nodes;
  return { ...beat, subjects, partition: beat.partition ?? partition };
}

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
  const opening = beatAt(Math.min(cursorAtTime(data, 0).moment, curtain), part);
  opening.partition ??= part.subjects.length > 0 ? undefined : part.rounds[0].questions[0].about.partition;
  return [opening, ...namedBeats(data, part.steps, curtain)];
}

export function beatOfQuestion(data: RunData, { round, question }: QuestionStep): Beat {
  return withSubjects(beatAt(curtainOf(data, round), question), question.about);
}

/** Whether a sentence names partitions or clients, but none of those that the answer is about. */
function isAboutOthers(data: RunData, sentence: string, { partition, nodes }: Subjects): boolean {
  const words = new Set(sentence.match(/[\w.-]*\w/g));
  const differs = (all: string[], own: (string | undefined)[]) => all.some((name) => own.includes(name))
    && all.some((name) => words.has(name)) && !all.some((name) => words.has(name) && own.includes(name));
  const clients = data.nodes.filter(({ kind }) => kind === 'client').map(({ name }) => name);
  return differs(data.partitions, [partition]) || differs(clients, nodes);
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
  const lines = linesBehind(data, momentShowing(data, verdict.proof))
    .filter((line) => !isAboutOthers(data, data.story[line].sentence, verdict.about));
  return lines.length > 0 ? data.story[Math.max(...lines)].row : undefined;
}

/** A proof draws the nodes of its expectation, in addition to the subjects that the lesson names. */
function asProof(beat: Beat, { headline, about }: Verdict): Beat {
  const subjects = [...new Set([...about.nodes, ...beat.subjects])];
  return { ...withSubjects(beat, about), subjects, headline: beat.headline || headline };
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
  const found = [...lines].filter((line) => !isAboutOthers(data, data.story[line].sentence, verdict.about))
    .map((line) => data.moments.findIndex((one) => one.line === line))
    .filter((moment) => curtain < moment && moment < proof).slice(0, PLAYED_CAUSES_MAX).sort((a, b) => a - b);
  const beats = named.length > 0 ? named : [
    ...found.map((moment) => withSubjects(beatAt(moment, unnamed), { ...verdict.about, nodes: [] })),
    { ...beatAt(proof, unnamed), isProof: true },
  ];
  return beats.map((beat) => (beat.isProof ? asProof(beat, verdict) : beat));
}
