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
import type { Answers, Lesson, Verdict } from './requests.ts';
import { save, savedOf } from './saved.ts';
import { momentShowing, momentUpTo, questionsOf, type Step, stepsOf } from './steps.ts';

/** The learner reads the verdict beside the headlines, and a Korean sentence has few letters. */
const BEAT_MS_MIN = 3000;

export interface Progress {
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
  first: Answers;
  last: Answers;
  verdicts: Partial<Record<string, Verdict>>;
  rightAtFirst: number;
  /** The faults of the design that is being made. */
  design: Json[];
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

function scenarioOf({ lesson, steps, at, verdicts, design }: Wanted): { text: string; times: number[] } {
  const step = steps[Math.min(at, steps.length - 2)];
  const { text, times } = lesson.parts[step.part];
  if (!('question' in step) || step.question.kind !== 'design') return { text, times };
  const verdict = verdicts[step.question.id];
  if (step.kind === 'reveal' && verdict?.text) return { text: verdict.text, times: [verdict.proof.t] };
  return { text: design.length > 0 ? withEdits(text, [{ path: ['faults'], value: design }]) : text, times };
}

/** The last moment that the learner may see. After the last answer of a part, the whole run is open. */
export function limitOf({ steps, at, verdicts, beats, ran: { run } }: Progress): number | undefined {
  const step = steps[at];
  if (step.kind === 'end' || !step.round.curtain) return undefined;
  if (step.kind !== 'reveal') return momentUpTo(run, step.round.curtain);
  if (!steps.slice(at).some(({ kind, part }) => kind === 'ask' && part === step.part)) return undefined;
  const proofs = step.round.questions.flatMap(({ id }) => verdicts[id]?.proof ?? []);
  const next = steps[at + 1];
  const curtain = (next.kind === 'ask' && next.round.curtain) || step.round.curtain;
  const shownBefore = proofs.map((proof) => momentShowing(run, proof));
  return Math.max(momentUpTo(run, curtain), ...shownBefore, ...beats.map(({ moment }) => moment));
}

/** Next cannot pass a question that has no answer yet. */
export function canTurn({ steps, at, beat, verdicts }: Progress, direction: 1 | -1): boolean {
  const step = steps[at];
  if (direction < 0) return at > 0 || beat > 0;
  return step.kind === 'ask' ? step.question.id in verdicts : step.kind !== 'end';
}

type Asker = Pick<Engine, 'ask'>;

/** Stops asking when the view is gone, because a late request would supersede the request of the next view. */
function useAsker(engine: Engine): Asker {
  const isGone = useRef(false);
  useEffect(() => () => { isGone.current = true; }, []);
  return { ask: (...request) => (isGone.current ? Promise.resolve({ kind: 'superseded' }) : engine.ask(...request)) };
}

async function beatsOf(engine: Asker, wanted: Wanted, text: string, data: RunData): Promise<Beat[]> {
  const { lesson, steps, at, verdicts } = wanted;
  const step = steps[Math.min(at, steps.length - 2)];
  const part = lesson.parts[step.part];
  if (!('question' in step)) return beatsOfIntro(data, part);
  const verdict = step.kind === 'reveal' ? verdicts[step.question.id] : undefined;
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
  return atBeat({ ...wanted, text, ran, beats, isPlaying: wanted.steps[wanted.at].kind === 'reveal' }, 0);
}

/** A learner who goes back to a design keeps its faults. */
async function turned(engine: Asker, now: Progress, direction: 1 | -1): Promise<Progress> {
  const beat = now.beat + direction;
  const isWithin = now.steps[now.at].kind !== 'end' && beat >= 0 && beat < now.beats.length;
  if (isWithin) return atBeat({ ...now, isPlaying: false }, beat);
  const next = await shown(engine, { ...now, at: now.at + direction, design: direction < 0 ? now.design : [] });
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

/** Judges the saved answers again. The lesson may have changed since, so an answer that no longer fits is dropped. */
async function resumed(engine: Asker, file: Entry, firstStep: number): Promise<Progress> {
  const lesson = answerOf(await engine.ask('lesson', fileOf(file)));
  const steps = stepsOf(lesson);
  const saved = savedOf(file);
  const at = Math.max(firstStep, Math.min(saved?.at ?? 0, steps.length - 1));
  const wanted: Wanted = { lesson, steps, at, first: {}, last: {}, verdicts: {}, rightAtFirst: 0, design: [] };
  for (const [i, step] of steps.entries()) {
    if (step.kind !== 'ask' || !saved) continue;
    const { id } = step.question;
    const judge = (answer: Json) => engine.ask('judge', { ...fileOf(file), question: id, answer });
    const first = id in saved.first ? await judge(saved.first[id]) : undefined;
    const last = saved.last[id] === saved.first[id] ? first : await judge(saved.last[id]);
    if (first?.kind === 'answer' && last?.kind === 'answer') {
      [wanted.first[id], wanted.last[id], wanted.verdicts[id]] = [saved.first[id], saved.last[id], last.answer];
      wanted.rightAtFirst += Number(first.answer.right);
    } else {
      wanted.at = Math.min(wanted.at, i);
    }
  }
  return shown(engine, wanted);
}

async function answered(engine: Asker, file: Entry, now: Progress, answer: Json): Promise<Progress> {
  const step = now.steps[now.at];
  if (step.kind !== 'ask') return now;
  const { id } = step.question;
  const verdict = answerOf(await engine.ask('judge', { ...fileOf(file), question: id, answer }));
  return shown(engine, {
    ...now,
    at: now.at + 1,
    first: { [id]: answer, ...now.first },
    last: { ...now.last, [id]: answer },
    verdicts: { ...now.verdicts, [id]: verdict },
    rightAtFirst: now.rightAtFirst + Number(verdict.right && !(id in now.first)),
  });
}

async function redesigned(engine: Asker, now: Progress, design: Json[]): Promise<Progress> {
  const next = await shown(engine, { ...now, design });
  const added = design.length > now.design.length ? next.ran.faults.at(-1)?.at : undefined;
  return { ...next, cursor: cursorAtTime(next.ran.run, added ?? now.ran.run.moments[now.cursor.moment].t) };
}

export function useProgress(shared: Engine, file: Entry, firstStep: number) {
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
  useEffect(() => move(() => resumed(engine, file, firstStep)), []);
  useLayoutEffect(() => {
    if (!progress) return;
    const { at, first, last, lesson } = progress;
    save(file, { at, first, last, isFinished: questionsOf(lesson).every(({ id }) => id in first) });
  }, [progress?.at]);
  usePlayback(progress, setProgress);
  if (!progress) return { problem };
  const moves: Moves = {
    goTo: (at) => {
      move(() => shown(engine, { ...progress, at, design: at === progress.at - 1 ? progress.design : [] }));
    },
    turn: (direction) => {
      if (canTurn(progress, direction)) move(() => turned(engine, progress, direction));
    },
    answer: (answer) => {
      move(() => answered(engine, file, progress, answer));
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
