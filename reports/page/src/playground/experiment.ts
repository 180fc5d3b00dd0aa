// The state of the playground: the text of a scenario, its run, the cursor, and the history for undo.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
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
  /** The row of the cursor, which tells apart the moments that have the time `t`. */
  row?: number;
  /** Gives the text to run if `text` exceeds a limit because the change made the run longer. */
  shorter?: () => string;
  /** What the page says about the change until the cursor moves. */
  notice?: { tag: string; title: string; note?: string; timeouts?: string };
  /** The index in the text of the fault that the user has just placed. */
  fresh?: number;
}

/** An action makes its change only when its turn comes, so quick clicks keep their order and none is dropped. */
export type Action = (shown: Shown) => Change;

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
  /** Whether the lanes are shown. A run gets their data only then, so that a change is drawn sooner. */
  lanes: boolean;
  setLanes: (shown: boolean) => void;
  dismiss: () => void;
  /** Runs a whole text at once, instead of any change that still runs. */
  replace: (change: Change) => void;
  apply: (action: Action) => void;
  setCursor: (cursor: Cursor) => void;
  undo: () => void;
  redo: () => void;
}

/** A run without faults opens at this time, when its logs have a few records. */
const QUIET_OPENING = 10 * SECOND;

function cursorFor(data: RunData, { t, row = Infinity }: Change): Cursor {
  if (t === undefined && data.finding) return cursorAt(data, data.key);
  if (t === undefined && data.faults.some((fault) => fault.kind !== 'create_topic')) return openingCursor(data);
  let { moment } = cursorAtTime(data, t ?? Math.min(QUIET_OPENING, data.until - 1));
  while (data.moments[moment].row > row && data.moments[moment - 1]?.t === t) moment--;
  // The engine adds a moment at the time that it is given. A stop at the same time has the better sentence.
  const isDouble = data.moments[moment].line < 0 && data.moments[moment - 1]?.t === data.moments[moment].t;
  return cursorAt(data, isDouble ? moment - 1 : moment);
}

const versionOf = ({ text, t, fresh, cursor }: Shown): Version => ({ text, t, fresh, moment: cursor.moment });

type History = (now?: Shown) => Pick<Shown, 'past' | 'future'>;

/** The version before or after the one that is shown, and the history once that version is shown. */
function neighbourOf(shown: Shown, direction: 'undo' | 'redo'): [Version, History] | undefined {
  const { past, future } = shown;
  const here = versionOf(shown);
  if (direction === 'redo') return future[0] && [future[0], () => ({ past: [...past, here], future: future.slice(1) })];
  const to = past.at(-1);
  return to && [to, () => ({ past: past.slice(0, -1), future: [here, ...future] })];
}

const requestFor = ({ text, t }: Change, name: string, lanes: boolean) =>
  ({ text, name: `${name}.json`, times: [t ?? QUIET_OPENING], lanes });

export function useExperiment(engine: Engine, name: string, first: Change): Experiment {
  const [shown, setShown] = useState<Shown>();
  const [isRunning, setIsRunning] = useState(true);
  const [refused, setRefused] = useState<Experiment['refused']>();
  const [waiting, setWaiting] = useState<('undo' | 'redo' | Action)[]>([]);
  const [lanes, setLanes] = useState(false);
  const running = useRef(false);
  const run = async (change: Change | Version, history: History): Promise<void> => {
    running.current = true;
    setIsRunning(true);
    // The playground has its own lane, so that a late request of a lesson cannot supersede this one.
    const reply = await engine.ask('run', requestFor(change, name, lanes), 'playground');
    if (reply.kind === 'superseded') return;
    const shorter = reply.kind === 'problems' && reply.problems[0].line === 0 && change.shorter?.();
    if (shorter && shorter !== change.text) return run({ ...change, text: shorter }, history);
    running.current = false;
    setIsRunning(false);
    if (reply.kind === 'problems') return setRefused({ text: change.text, problems: reply.problems });
    setRefused(undefined);
    const { answer } = reply;
    const cursor = 'moment' in change ? cursorAt(answer.run, change.moment) : cursorFor(answer.run, change);
    const notice = change.text === shown?.text ? undefined : change.notice;
    setShown((now) => ({ ...change, notice, answer, cursor, ...history(now) }));
  };
  const replace = (change: Change) => {
    void run(change, (now) => {
      if (!now) return { past: [], future: [] };
      const { past, future } = now;
      return now.text === change.text ? { past, future } : { past: [...past, versionOf(now)], future: [] };
    });
  };
  useEffect(() => replace(first), []);
  // A deferred effect could run after the next answer, and would then start from an old version.
  useLayoutEffect(() => {
    if (running.current || !shown || waiting.length === 0) return;
    setWaiting((now) => now.slice(1));
    const [next] = waiting;
    if (typeof next === 'function') return replace(next(shown));
    const neighbour = neighbourOf(shown, next);
    if (neighbour) void run(...neighbour);
  }, [waiting, isRunning]);
  useLayoutEffect(() => {
    if (!lanes || !shown?.answer.run.withoutLanes) return;
    void engine.ask('run', requestFor(shown, name, true), 'details').then((reply) => {
      if (reply.kind === 'answer') {
        setShown((now) => (now?.answer === shown.answer ? { ...now, answer: reply.answer } : now));
      } else if (reply.kind === 'problems') {
        setLanes(false);
        setRefused({ text: '', problems: reply.problems });
      }
    });
  }, [lanes, shown?.answer]);
  return {
    shown, isRunning, refused, replace, lanes, setLanes,
    apply: (action) => setWaiting((now) => [...now, action]),
    dismiss: () => setRefused(undefined),
    setCursor: (cursor) => setShown((now) => now && { ...now, cursor, notice: undefined }),
    undo: () => setWaiting((now) => [...now, 'undo']),
    redo: () => setWaiting((now) => [...now, 'redo']),
  };
}
