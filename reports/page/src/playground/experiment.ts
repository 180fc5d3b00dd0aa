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
  /** A change replaces a running change of the same series, such as the keys that move one fault. */
  series?: string;
  /** Gives the text to run if `text` exceeds a limit because the change made the run longer. */
  shorter?: () => string;
  /** What the page says about the change until the cursor moves. */
  notice?: { tag: string; title: string; note?: string };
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
  /** Whether the lanes are shown. A run gets their data only then, so that a change is drawn sooner. */
  lanes: boolean;
  setLanes: (shown: boolean) => void;
  dismiss: () => void;
  apply: (change: Change) => void;
  setCursor: (cursor: Cursor) => void;
  undo: () => void;
  redo: () => void;
}

/** A run without faults opens at this time, when its logs have a few records. */
const QUIET_OPENING = 10 * SECOND;

const BUSY: Problem = {
  line: 0, column: 0, width: 1, code: 'busy', problem: 'The previous change was still running.', hint: 'Try again.',
};

function cursorFor(data: RunData, { t, row = Infinity }: Change): Cursor {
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
  const [travels, setTravels] = useState<('undo' | 'redo')[]>([]);
  const [lanes, setLanes] = useState(false);
  const running = useRef<{ series?: string; hasIgnored?: boolean }>(null);
  const run = async (change: Change | Version, history: History): Promise<void> => {
    const job = (running.current = { ...running.current, series: change.series });
    setIsRunning(true);
    // The playground has its own lane, so that a late request of a lesson cannot supersede this one.
    const reply = await engine.ask('run', requestFor(change, name, lanes), 'playground');
    if (reply.kind === 'superseded') return;
    const shorter = reply.kind === 'problems' && reply.problems[0].line === 0 && change.shorter?.();
    if (shorter && shorter !== change.text) return run({ ...change, text: shorter }, history);
    running.current = null;
    setIsRunning(false);
    if (reply.kind === 'problems') return setRefused({ text: change.text, problems: reply.problems });
    setRefused(job.hasIgnored ? { text: '', problems: [BUSY] } : undefined);
    const { answer } = reply;
    const cursor = 'moment' in change ? cursorAt(answer.run, change.moment) : cursorFor(answer.run, change);
    const notice = change.text === shown?.text ? undefined : change.notice;
    setShown((now) => ({ ...change, notice, answer, cursor, ...history(now) }));
  };
  const apply = (change: Change) => {
    // The change was made from the text that is shown, so it would drop the running change.
    if (running.current && change.series !== 'typing' && (!change.series || change.series !== running.current.series)) {
      running.current.hasIgnored = true;
      return;
    }
    void run(change, (now) => {
      if (!now) return { past: [], future: [] };
      const { past, future } = now;
      return now.text === change.text ? { past, future } : { past: [...past, versionOf(now)], future: [] };
    });
  };
  useEffect(() => apply(first), []);
  // A deferred effect could run after the next answer, and would then start from an old version.
  useLayoutEffect(() => {
    if (running.current || !shown || travels.length === 0) return;
    setTravels((now) => now.slice(1));
    const neighbour = neighbourOf(shown, travels[0]);
    if (neighbour) void run(...neighbour);
  }, [travels, isRunning]);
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
    shown, isRunning, refused, apply, lanes, setLanes,
    dismiss: () => setRefused(undefined),
    setCursor: (cursor) => setShown((now) => now && { ...now, cursor, notice: undefined }),
    undo: () => setTravels((now) => [...now, 'undo']),
    redo: () => setTravels((now) => [...now, 'redo']),
  };
}
