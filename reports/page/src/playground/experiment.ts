// The state of the playground: the text of a scenario, its run, the cursor, and the history for undo.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { RunData } from '../data.ts';
import type { Engine } from '../engine/client.ts';
import type { Problem, RunAnswer } from '../engine/requests.ts';
import { countWhile, type Cursor, cursorAt, cursorAtTime, cursorBefore, openingCursor } from '../stage/cursor.ts';
import { SECOND } from '../stage/words.ts';

export interface Notice {
  tag: string;
  title: string;
  note?: string;
  /** For a change that can have side effects: the run before, and the words that name the change. */
  origin?: { before: RunAnswer; asked: string };
}

/** A new text, and how to show its run. */
export interface Change {
  text: string;
  /** The time at which the cursor stands afterwards. Without it, the run is shown from its opening. */
  t?: number;
  /** The row of the cursor, which tells apart the moments that have the time `t`. */
  row?: number;
  /** How many moments with the time `t` come before the cursor. The cursor is then exactly there, and at `row`. */
  nth?: number;
  /** Gives the text to run if `text` exceeds a limit because the change made the run longer. */
  shorter?: () => string;
  /** What the page says about the change until the cursor moves. */
  notice?: Notice;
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

export type Remembered = Pick<Shown, 'past' | 'future' | 'fresh'>;

export interface Experiment {
  /** It is missing until a text has run. */
  shown?: Shown;
  isRunning: boolean;
  /** The last text that could not run. The run that was shown before stays. */
  refused?: { text: string; problems: Problem[] };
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

function cursorFor(data: RunData, { t, row = Infinity, nth, fresh }: Change): Cursor {
  const exact = t === undefined || nth === undefined ? -1 : countWhile(data.moments, (one) => one.t < t) + nth;
  if (exact >= 0 && data.moments.at(exact)?.t === t) {
    const cursor = cursorAt(data, exact);
    return cursor.row < row && row < (data.moments.at(exact + 1)?.row ?? 0) ? { ...cursor, row } : cursor;
  }
  if (t === undefined && data.finding) return cursorAt(data, data.key);
  if (t === undefined && data.faults.some((fault) => fault.kind !== 'create_topic')) return openingCursor(data);
  // A new fault opens on its own sentence, although it may have effects at the same time.
  const stops = fresh === undefined ? [] : data.faults.map((fault) => cursorBefore(data, fault.row).moment + 1);
  const own = stops.filter((stop) => data.moments.at(stop)?.t === t).at(-1);
  if (own !== undefined) return cursorAt(data, own);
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

interface ExperimentProps {
  engine: Engine;
  name: string;
  first: Change;
  remembered?: Remembered;
  /** Whether the lanes are shown. A run gets their data only then, so that a change is drawn sooner. */
  lanes: boolean;
  /** The engine has refused to collect the data of the lanes. */
  onNoLanes: () => void;
}

export function useExperiment({ engine, name, first, remembered, lanes, onNoLanes }: ExperimentProps): Experiment {
  const [shown, setShown] = useState<Shown>();
  const [isRunning, setIsRunning] = useState(true);
  const [refused, setRefused] = useState<Experiment['refused']>();
  const [waiting, setWaiting] = useState<('undo' | 'redo' | Action)[]>([]);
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
      if (!now) return { past: remembered?.past ?? [], future: remembered?.future ?? [] };
      const { past, future } = now;
      return now.text === change.text ? { past, future } : { past: [...past, versionOf(now)], future: [] };
    });
  };
  useEffect(() => replace({ ...first, fresh: remembered?.fresh }), []);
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
        onNoLanes();
        setRefused({ text: '', problems: reply.problems });
      }
    });
  }, [lanes, shown?.answer]);
  return {
    shown, isRunning, refused, replace,
    apply: (action) => setWaiting((now) => [...now, action]),
    dismiss: () => setRefused(undefined),
    setCursor: (cursor) => setShown((now) => now && { ...now, cursor, notice: undefined }),
    undo: () => setWaiting((now) => [...now, 'undo']),
    redo: () => setWaiting((now) => [...now, 'redo']),
  };
}
