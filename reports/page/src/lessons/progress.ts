// A learner's way through one lesson. The engine judges the answers; this file only keeps the order of the screens.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Comparison } from '../charts/overview.ts';
import type { RunData } from '../data.ts';
import type { Engine, Reply } from '../engine/client.ts';
import type { EmbeddedScenario, Json, RunAnswer } from '../engine/requests.ts';
import { problemText } from '../playground/explain.ts';
import { withEdits } from '../playground/scenario_text.ts';
import { type Cursor, cursorAt, cursorAtTime } from '../stage/cursor.ts';
import type { Answers, Lesson, Verdict } from './requests.ts';
import { save, savedOf } from './saved.ts';
import { momentShowing, momentUpTo, questionsOf, type Step, stepsOf } from './steps.ts';
import { TEXTS } from './texts.ts';

export interface Progress {
  lesson: Lesson;
  steps: Step[];
  /** An index into `steps`. */
  at: number;
  /** The scenario that the stage shows, and its run. */
  text: string;
  ran: RunAnswer;
  cursor: Cursor;
  first: Answers;
  last: Answers;
  verdicts: Partial<Record<string, Verdict>>;
  rightAtFirst: number;
  /** The faults of the design that is being made. */
  design: Json[];
  /** Both runs, at the last step. Designs have no two runs to compare. */
  comparison?: Comparison;
}

export interface Moves {
  goTo: (at: number) => void;
  answer: (answer: Json) => void;
  design: (faults: Json[]) => void;
  setCursor: (cursor: Cursor) => void;
}

type Wanted = Omit<Progress, 'text' | 'ran' | 'cursor'> & Partial<Progress>;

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

export function firstCursor({ steps, at, verdicts, cursor }: Wanted, data: RunData): Cursor {
  const step = steps[at];
  const verdict = step.kind === 'reveal' ? verdicts[step.question.id] : undefined;
  if (verdict && step.kind === 'reveal') {
    const proof = momentShowing(data, verdict.proof);
    // Only the end of a run proves that something never happens, so the run plays there from the curtain.
    const isPlayed = proof === data.moments.length - 1 && steps[at + 1].kind !== 'reveal';
    return cursorAt(data, isPlayed && step.round.curtain ? momentUpTo(data, step.round.curtain) : proof);
  }
  if (step.kind === 'ask' && step.round.curtain) return cursorAt(data, momentUpTo(data, step.round.curtain));
  const start = cursorAtTime(data, 0);
  if (step.kind === 'end') return cursor ?? start;
  const curtain = step.round.curtain ? momentUpTo(data, step.round.curtain) : start.moment;
  return cursorAt(data, Math.min(start.moment, curtain));
}

/** The last moment that the learner may see. After the last answer of a part, the whole run is open. */
export function limitOf({ steps, at, verdicts, ran: { run } }: Progress): number | undefined {
  const step = steps[at];
  if (step.kind === 'end' || !step.round.curtain) return undefined;
  if (step.kind !== 'reveal') return momentUpTo(run, step.round.curtain);
  if (!steps.slice(at).some(({ kind, part }) => kind === 'ask' && part === step.part)) return undefined;
  const proofs = step.round.questions.flatMap(({ id }) => verdicts[id]?.proof ?? []);
  const next = steps[at + 1];
  const curtain = (next.kind === 'ask' && next.round.curtain) || step.round.curtain;
  return Math.max(momentUpTo(run, curtain), ...proofs.map((proof) => momentShowing(run, proof)));
}

type Asker = Pick<Engine, 'ask'>;

/** Stops asking when the view is gone, because a late request would supersede the request of the next view. */
function useAsker(engine: Engine): Asker {
  const isGone = useRef(false);
  useEffect(() => () => { isGone.current = true; }, []);
  return { ask: (...request) => (isGone.current ? Promise.resolve({ kind: 'superseded' }) : engine.ask(...request)) };
}

async function shown(engine: Asker, wanted: Wanted): Promise<Progress> {
  const { text, times } = scenarioOf(wanted);
  const ran = wanted.ran && wanted.text === text ? wanted.ran : answerOf(await engine.ask('run', { text, times }));
  const { lesson: { parts, switch_label: label }, steps, at } = wanted;
  const compares = steps[at].kind === 'end' && parts.every(({ rounds }) => rounds[0].curtain);
  const both = {
    text: parts[0].text, label: TEXTS.firstRun, other: parts[1].text, other_label: label || TEXTS.theChange,
  };
  const comparison = compares ? answerOf(await engine.ask('compare', both)).comparison : undefined;
  return { ...wanted, text, ran, comparison, cursor: firstCursor(wanted, ran.run) };
}

/** Judges the saved answers again. The lesson may have changed since, so an answer that no longer fits is dropped. */
async function resumed(engine: Asker, file: EmbeddedScenario, firstStep: number): Promise<Progress> {
  const { name, text } = file;
  const lesson = answerOf(await engine.ask('lesson', { name, text }));
  const steps = stepsOf(lesson);
  const saved = savedOf(file);
  const at = Math.max(firstStep, Math.min(saved?.at ?? 0, steps.length - 1));
  const wanted: Wanted = { lesson, steps, at, first: {}, last: {}, verdicts: {}, rightAtFirst: 0, design: [] };
  for (const [i, step] of steps.entries()) {
    if (step.kind !== 'ask' || !saved) continue;
    const { id } = step.question;
    const judge = (answer: Json) => engine.ask('judge', { name, text, question: id, answer });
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

async function answered(engine: Asker, file: EmbeddedScenario, now: Progress, answer: Json): Promise<Progress> {
  const step = now.steps[now.at];
  if (step.kind !== 'ask') return now;
  const { id } = step.question;
  const verdict = answerOf(await engine.ask('judge', { name: file.name, text: file.text, question: id, answer }));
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

export function useProgress(shared: Engine, file: EmbeddedScenario, firstStep: number) {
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
  if (!progress) return { problem };
  const moves: Moves = {
    goTo: (at) => {
      // A learner who goes back to a design keeps its faults.
      move(() => shown(engine, { ...progress, at, design: at === progress.at - 1 ? progress.design : [] }));
    },
    answer: (answer) => {
      move(() => answered(engine, file, progress, answer));
    },
    design: (faults) => {
      move(() => redesigned(engine, progress, faults));
    },
    setCursor: (cursor) => {
      const hasReachedCurtain = progress.steps[progress.at].kind === 'intro' && cursor.moment === limitOf(progress);
      setProgress({ ...progress, cursor, at: progress.at + Number(hasReachedCurtain) });
    },
  };
  return { progress, moves, problem };
}
