// The state of the playground: the text of a scenario, its run, the cursor, and the history for undo.
import { useEffect, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import type { Engine } from '../engine/client.ts';
import type { Problem, RunAnswer } from '../engine/requests.ts';
import { type Cursor, cursorAt, cursorAtTime, openingCursor } from '../stage/cursor.ts';
import { SECOND } from '../stage/words.ts';

/** A new text, and how to show its run. */
export interface Change {
  text: string;
  /** The time at which the cursor stands afterwards. Without it, the run is shown from its opening. */
  t?: number;
  /** What the page says about the change until the cursor moves. */
  notice?: { tag: string; title: string };
  /** The index in the text of the fault that the user has just placed. */
  fresh?: number;
}

interface Version extends Change {
  moment: number;
}

export interface Shown extends Change {
  answer: RunAnswer;
  cursor: Cursor;
  past: Version[];
  future: Version[];
}

export interface Experiment {
  /** It is missing until a text has run. */
  shown?: Shown;
  isRunning: boolean;
  /** The last text that could not run. The run that was shown before stays. */
  refused?: { text: string; problems: Problem[] };
  dismiss: () => void;
  apply: (change: Change) => void;
  setCursor: (cursor: Cursor) => void;
  undo: () => void;
  redo: () => void;
}

/** A run without faults opens at this time, when its logs have a few records. */
const QUIET_OPENING = 10 * SECOND;

function cursorFor(data: RunData, t: number | undefined): Cursor {
  if (t === undefined && data.faults.some((fault) => fault.kind !== 'create_topic')) return openingCursor(data);
  const { moment } = cursorAtTime(data, t ?? Math.min(QUIET_OPENING, data.until - 1));
  // The engine adds a moment at the time that it is given. A stop at the same time has the better sentence.
  const isDouble = data.moments[moment].line < 0 && data.moments[moment - 1]?.t === data.moments[moment].t;
  return cursorAt(data, isDouble ? moment - 1 : moment);
}

const versionOf = ({ text, t, fresh, cursor }: Shown): Version => ({ text, t, fresh, moment: cursor.moment });

export function useExperiment(engine: Engine, name: string, first: Change): Experiment {
  const [shown, setShown] = useState<Shown>();
  const [isRunning, setIsRunning] = useState(true);
  const [refused, setRefused] = useState<Experiment['refused']>();
  const run = async (change: Change | Version, history: (now?: Shown) => Pick<Shown, 'past' | 'future'>) => {
    setIsRunning(true);
    const times = [change.t ?? QUIET_OPENING];
    const reply = await engine.ask('run', { text: change.text, name: `${name}.json`, times });
    if (reply.kind === 'superseded') return;
    setIsRunning(false);
    setRefused(reply.kind === 'problems' ? { text: change.text, problems: reply.problems } : undefined);
    if (reply.kind === 'problems') return;
    const { answer } = reply;
    const cursor = 'moment' in change ? cursorAt(answer.run, change.moment) : cursorFor(answer.run, change.t);
    setShown((now) => ({ ...change, answer, cursor, ...history(now) }));
  };
  const apply = (change: Change) => void run(change, (now) => {
    if (!now) return { past: [], future: [] };
    const { past, future } = now;
    return now.text === change.text ? { past, future } : { past: [...past, versionOf(now)], future: [] };
  });
  useEffect(() => apply(first), []);
  return {
    shown, isRunning, refused, apply,
    dismiss: () => setRefused(undefined),
    setCursor: (cursor) => setShown((now) => now && { ...now, cursor, notice: undefined }),
    undo: () => {
      if (!shown?.past.length) return;
      const to = shown.past[shown.past.length - 1];
      void run(to, () => ({ past: shown.past.slice(0, -1), future: [versionOf(shown), ...shown.future] }));
    },
    redo: () => {
      if (!shown?.future.length) return;
      const [to, ...future] = shown.future;
      void run(to, () => ({ past: [...shown.past, versionOf(shown)], future }));
    },
  };
}
