// A learner's way through one lesson. The engine judges the answers; this file only keeps the order of the screens.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import type { Engine, Reply } from '../engine/client.ts';
import type { Json, RunAnswer } from '../engine/requests.ts';
import { problemText } from '../playground/explain.ts';
import { withEdits } from '../playground/scenario_text.ts';
import { type Cursor, cursorAt, cursorAtTime } from '../stage/cursor.ts';
import { readingTime } from '../stage/pace.ts';
import { sentenceOf } from '../stage/sentence.tsx';
import { type Beat, beatOfQuestion, beatsOfAnswer, beatsOfIntro, rowToExplain } from './beats.ts';
import { type Entry, fileOf } from './contents.ts';
import { type Asker, type Judged, judgedAnswers } from './judged.ts';
import type { Lesson, Verdict } from './requests.ts';
import { saveAnswer, savedOf, saveStep, useOtherTabs } from './saved.ts';
import { momentShowing, momentUpTo, questionsOf, type Step, stepsOf } from './steps.ts';
import { introducedAt } from './vocabulary.ts';

/** The learner reads the verdict beside the headlines, and a Korean sentence has few letters. */
const BEAT_MS_MIN = 3000;

export interface Progress {
  file: Entry;
  lesson: Lesson;
  steps: Step[];
  /** An index into `steps`. */
  at: number;
  /** The scenario that the stage shows, and its run. */
  text: string;
  ran: RunAnswer;
  cursor: Cursor;
  /** The pictures of the step, the index of the one that is shown, and whether they go on by themselves. */
  beats: Beat[];
  beat: number;
  isPlaying: boolean;
  judged: Judged;
  /** The faults that the learner has placed, by the id of their question. */
  designs: Partial<Record<string, Json[]>>;
}

/** Where a lesson opens. Without `at`, that is the step which the learner saw last. */
export interface LessonPlace {
  at?: number;
  beat?: number;
  design?: Json[];
}

export interface Moves {
  goTo: (at: number) => void;
  /** Goes to the next or the previous picture, which may belong to another step. */
  turn: (direction: 1 | -1) => void;
  answer: (answer: Json) => void;
  design: (faults: Json[]) => void;
  setCursor: (cursor: Cursor) => void;
}

type Wanted = Omit<Progress, 'text' | 'ran' | 'cursor' | 'beats' | 'beat' | 'isPlaying'> & Partial<Progress>;

/** Returns the answer of a reply, or throws its first problem as a message for the learner. */
export function answerOf<Answer>(reply: Reply<Answer>): Answer {
  if (reply.kind === 'answer') return reply.answer;
  throw new Error(reply.kind === 'problems' ? problemText(reply.problems[0]) : '');
}

export function verdictAt({ judged }: Pick<Progress, 'judged'>, id: string): Verdict | undefined {
  return judged[id]?.last.verdict;
}

/** The design that is being made. A design that has been checked is the start of the next attempt. */
export function designOf({ steps, at, designs, judged }: Wanted): Json[] {
  const step = steps[at];
  if (!('question' in step) || step.question.kind !== 'design') return [];
  return designs[step.question.id] ?? judged[step.question.id]?.last.answer as Json[] | undefined ?? [];
}

function scenarioOf(wanted: Wanted): { text: string; times: number[] } {
  const { lesson, steps, at } = wanted;
  const step = steps[Math.min(at, steps.length - 2)];
  const { text, times } = lesson.parts[step.part];
  if (!('question' in step) || step.question.kind !== 'design') return { text, times };
  const [verdict, design] = [verdictAt(wanted, step.question.id), designOf(wanted)];
  if (step.kind === 'reveal' && verdict?.text) return { text: verdict.text, times: [verdict.proof.t] };
  return { text: design.length > 0 ? withEdits(text, [{ path: ['faults'], value: design }]) : text, times };
}

/** The last moment that the learner may see. After the last answer of a part, the whole run is open. */
export function limitOf({ steps, at, judged, beats, ran: { run } }: Progress): number | undefined {
  const step = steps[at];
  if (step.kind === 'end' || !step.round.curtain) return undefined;
  if (step.kind !== 'reveal') return momentUpTo(run, step.round.curtain);
  if (!steps.slice(at).some(({ kind, part }) => kind === 'ask' && part === step.part)) return undefined;
  const proofs = step.round.questions.flatMap(({ id }) => verdictAt({ judged }, id)?.proof ?? []);
  const next = steps[at + 1];
  const curtain = (next.kind === 'ask' && next.round.curtain) || step.round.curtain;
  const shownBefore = proofs.map((proof) => momentShowing(run, proof));
  return Math.max(momentUpTo(run, curtain), ...shownBefore, ...beats.map(({ moment }) => moment));
}

/** Next cannot pass a question that has no answer yet. */
export function canTurn({ steps, at, beats, beat, judged }: Progress, direction: 1 | -1): boolean {
  const step = steps[at];
  if (direction < 0) return at > 0 || beat > 0;
  return step.kind === 'ask' ? beat + 1 < beats.length || step.question.id in judged : step.kind !== 'end';
}

/** Stops asking when the view is gone, because a late request would supersede the request of the next view. */
function useAsker(engine: Engine): Asker {
  const isGone = useRef(false);
  useEffect(() => () => { isGone.current = true; }, []);
  return { ask: (...request) => (isGone.current ? Promise.resolve({ kind: 'superseded' }) : engine.ask(...request)) };
}

async function beatsOf(engine: Asker, wanted: Wanted, text: string, data: RunData): Promise<Beat[]> {
  const { lesson, steps, at } = wanted;
  const step = steps[Math.min(at, steps.length - 2)];
  const part = lesson.parts[step.part];
  if (!('question' in step)) return beatsOfIntro(data, part);
  const verdict = step.kind === 'reveal' ? verdictAt(wanted, step.question.id) : undefined;
  if (!verdict) return [beatOfQuestion(data, step)];
  const row = verdict.steps?.length ? undefined : rowToExplain(data, verdict);
  const causes = row === undefined ? undefined : answerOf(await engine.ask('why', { text, row }));
  return beatsOfAnswer(data, { step, verdict, causes, next: part.rounds.at(part.rounds.indexOf(step.round) + 1) });
}

function atBeat(progress: Omit<Progress, 'cursor' | 'beat'>, beat: number): Progress {
  const isPlaying = progress.isPlaying && beat < progress.beats.findIndex(({ isProof }) => isProof);
  return { ...progress, beat, isPlaying, cursor: cursorAt(progress.ran.run, progress.beats[beat].moment) };
}

async function shown(engine: Asker, wanted: Wanted): Promise<Progress> {
  const { text, times } = scenarioOf(wanted);
  const ran = wanted.ran && wanted.text === text ? wanted.ran : answerOf(await engine.ask('run', { text, times }));
  const beats = await beatsOf(engine, wanted, text, ran.run);
  const introduces = introducedAt(wanted.file, wanted.steps[wanted.at]);
  if (introduces.length > 0) beats.unshift({ ...beats[0], introduces });
  return atBeat({ ...wanted, text, ran, beats, isPlaying: wanted.steps[wanted.at].kind === 'reveal' }, 0);
}

async function turned(engine: Asker, now: Progress, direction: 1 | -1): Promise<Progress> {
  const beat = now.beat + direction;
  const isWithin = now.steps[now.at].kind !== 'end' && beat >= 0 && beat < now.beats.length;
  if (isWithin) return atBeat({ ...now, isPlaying: false }, beat);
  const next = await shown(engine, { ...now, at: now.at + direction });
  return direction < 0 ? atBeat(next, next.beats.length - 1) : next;
}

/** Goes on to the next picture of an answer when there has been time to read the headline. */
function usePlayback(progress: Progress | undefined, setProgress: (progress: Progress) => void): void {
  useLayoutEffect(() => {
    if (!progress?.isPlaying) return undefined;
    const { ran: { run }, beats, beat } = progress;
    const { line, says = '' } = run.moments[beats[beat].moment];
    const sentence = beats[beat].headline || (line < 0 ? says : sentenceOf(run.story[line]));
    const timer = setTimeout(setProgress, Math.max(BEAT_MS_MIN, readingTime(sentence)), atBeat(progress, beat + 1));
    return () => clearTimeout(timer);
  }, [progress]);
}

/** No step can lie behind a question that has no answer. */
function reachable({ steps, judged }: Pick<Progress, 'steps' | 'judged'>, at: number): number {
  const open = steps.findIndex((step) => step.kind === 'ask' && !(step.question.id in judged));
  return Math.max(0, Math.min(at, open < 0 ? steps.length - 1 : open));
}

async function resumed(engine: Asker, file: Entry, place: LessonPlace): Promise<Progress> {
  const lesson = answerOf(await engine.ask('lesson', fileOf(file)));
  const [steps, judged] = [stepsOf(lesson), await judgedAnswers(engine, file, lesson)];
  const at = reachable({ steps, judged }, place.at ?? savedOf(file)?.at ?? 0);
  const [step, isThere] = [steps[at], at === place.at];
  const designs = isThere && step.kind === 'ask' ? { [step.question.id]: place.design } : {};
  const opened = await shown(engine, { file, lesson, steps, at, judged, designs });
  const { beat = Infinity } = place;
  return isThere && beat >= 0 && beat < opened.beats.length ? atBeat({ ...opened, isPlaying: false }, beat) : opened;
}

/** Takes over what other tabs have answered or forgotten, and stays on the same picture if that is possible. */
async function merged(engine: Asker, now: Progress): Promise<Progress> {
  const judged = await judgedAnswers(engine, now.file, now.lesson, now.judged);
  const [step, at] = [now.steps[now.at], reachable({ ...now, judged }, now.at)];
  const id = step.kind === 'reveal' ? step.question.id : '';
  const isSame = at === now.at && verdictAt({ judged }, id) === verdictAt(now, id);
  return isSame ? { ...now, judged } : shown(engine, { ...now, judged, at });
}

async function answered(engine: Asker, now: Progress, answer: Json): Promise<Progress> {
  const { file, lesson, steps, at } = now;
  const step = steps[at];
  if (step.kind !== 'ask') return now;
  const { id } = step.question;
  const given = { answer, verdict: answerOf(await engine.ask('judge', { ...fileOf(file), question: id, answer })) };
  const before = await judgedAnswers(engine, file, lesson, now.judged);
  saveAnswer(file, { id, answer, replacesFirst: !before[id], questions: questionsOf(lesson).map((one) => one.id) });
  const judged = { ...before, [id]: { first: before[id]?.first ?? given, last: given } };
  return shown(engine, { ...now, judged, at: reachable({ steps, judged }, at + 1) });
}

async function redesigned(engine: Asker, now: Progress, design: Json[]): Promise<Progress> {
  const step = now.steps[now.at];
  if (step.kind !== 'ask') return now;
  const next = await shown(engine, { ...now, designs: { ...now.designs, [step.question.id]: design } });
  const added = design.length > designOf(now).length ? next.ran.faults.at(-1)?.at : undefined;
  const t = added ?? now.ran.run.moments[now.cursor.moment].t;
  return { ...next, beat: next.beats.length - 1, cursor: cursorAtTime(next.ran.run, t) };
}

export function useProgress(shared: Engine, file: Entry, place: LessonPlace) {
  const engine = useAsker(shared);
  const [progress, setProgress] = useState<Progress>();
  const [problem, setProblem] = useState('');
  // A second click must not answer again while the engine judges the first one.
  const isBusy = useRef(false);
  const move = (next: () => Promise<Progress>) => {
    if (isBusy.current) return;
    isBusy.current = true;
    setProblem('');
    void next().then(setProgress, (error: unknown) => {
      setProblem((error as Error).message);
    }).finally(() => (isBusy.current = false));
  };
  useEffect(() => move(() => resumed(engine, file, place)), []);
  useLayoutEffect(() => progress && saveStep(file, progress.at), [progress?.at]);
  useOtherTabs(() => progress && move(() => merged(engine, progress)));
  usePlayback(progress, setProgress);
  if (!progress) return { problem };
  const moves: Moves = {
    goTo: (at) => {
      move(() => shown(engine, { ...progress, at }));
    },
    turn: (direction) => {
      if (canTurn(progress, direction)) move(() => turned(engine, progress, direction));
    },
    answer: (answer) => {
      move(() => answered(engine, progress, answer));
    },
    design: (faults) => {
      move(() => redesigned(engine, progress, faults));
    },
    setCursor: (cursor) => {
      setProgress({ ...progress, cursor, isPlaying: false });
    },
  };
  return { progress, moves, problem };
}
