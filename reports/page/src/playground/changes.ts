// What each action of the user does to the scenario, and what the page then says.
import type { Edit } from '../engine/requests.ts';
import { clockText, SECOND } from '../stage/words.ts';
import type { Change, Notice, Shown } from './experiment.ts';
import {
  clientsOf, type FaultMembers, hasGroup, type Timing, timeAfter, timeText, valueAt, withEdits, withFault, withTiming,
} from './scenario_text.ts';
import { editsToResize, editsToToggleGroup, type Size } from './sizes.ts';

const RESTARTED = 'The run restarted';
const FAULT_IS_NEXT = 'What will happen now? Press Play or Next to find out.';

export const asksForPrediction = ({ notice }: Shown): boolean => notice?.title === FAULT_IS_NEXT;

const timeOf = ({ answer, cursor }: Shown) => answer.run.moments[cursor.moment].t;

/** A notice that also says what `withEdits` removes from the text. */
function noticeOf({ text }: Shown, tag: string, title: string, note = ''): Notice {
  const hasStory = ['expect', 'exposes', 'lesson', 'story'].some((key) => valueAt(text, [key]) !== undefined);
  return { tag, title, note: hasStory ? `${note} The old story and expectations were removed.` : note };
}

/** The panel adds whatever else differs from the run that is shown now. `asked` names the change. */
function noticeOfRestart(shown: Shown, asked: string, title: string, note = ''): Notice {
  return { ...noticeOf(shown, RESTARTED, title, note), origin: { before: shown.answer, asked } };
}

/** `restarts` is true for the kinds of fault that change the boot of the cluster. */
export function addingFault(shown: Shown, members: FaultMembers, restarts = false): Change {
  const { run, faults } = shown.answer;
  const at = timeAfter(run, shown.cursor.moment);
  const notice = restarts
    ? noticeOf(shown, RESTARTED, 'This action also changes how the cluster starts, so earlier events can differ.')
    : noticeOf(shown, `Fault added at ${clockText(at)}`, FAULT_IS_NEXT);
  return {
    text: withFault(shown.text, members, at, run.until),
    shorter: at <= run.until ? () => withFault(shown.text, members, at, Infinity) : undefined,
    t: at,
    notice,
    fresh: faults.filter((fault) => fault.index >= 0).length,
  };
}

export function movingFault(shown: Shown, index: number, timing: Timing): Change {
  const { until } = shown.answer.run;
  const text = withEdits(shown.text, shown.answer.without_words ?? []);
  return {
    text: withTiming(text, index, timing, until),
    shorter: timing.at <= until ? () => withTiming(text, index, timing, Infinity) : undefined,
    t: timing.at - 1,
    notice: noticeOf(shown, `Fault moved to ${clockText(timing.at)}`, FAULT_IS_NEXT),
    fresh: index,
  };
}

export function removingFault(shown: Shown, index: number): Change {
  const notice = noticeOf(shown, 'Fault removed', 'The run now goes on without the fault.');
  const text = withEdits(shown.text, [{ path: ['faults', index] }]);
  return { text, t: timeOf(shown), row: shown.cursor.row, notice };
}

/** `what` names the new mode, version, setting or remedy. */
export function restarting(shown: Shown, edits: Edit[], what: string): Change {
  const removes = edits.some(({ path, value }) => value === undefined && path[0] === 'cluster'
    && valueAt(shown.text, path) !== undefined && !path.join().endsWith('session.timeout.ms'));
  const changesMode = edits.some(({ path }) => path.at(-1) === 'mode');
  const note = removes && changesMode ? `Settings that ${what} does not have were removed.` : '';
  const notice = noticeOfRestart(shown, what, `This is a new run with ${what} from the very beginning.`, note);
  return { text: withEdits(shown.text, edits), notice };
}

/** The run opens just before its first fault. */
export function playingWorstRun(shown: Shown, edits: Edit[], harm: string): Change {
  const title = `This is the worst run for “${harm}”. Press Play or Next to watch it.`;
  const note = 'Only the timing differs from your run.';
  return { text: withEdits(shown.text, edits), notice: noticeOf(shown, RESTARTED, title, note) };
}

const ONE_OWNER = 'Each partition goes to one member, so spare members read nothing.';

export function togglingGroup(shown: Shown): Change {
  const notice = hasGroup(shown.text)
    ? noticeOfRestart(shown, '', 'Without a group, each consumer reads all partitions.')
    : noticeOfRestart(shown, '', 'The consumers now form a group.', 'The plus button adds members.');
  const edits = editsToToggleGroup(shown);
  return { text: edits.length > 0 ? withEdits(shown.text, edits) : shown.text, t: timeOf(shown), notice };
}

export function resizing(shown: Shown, size: Size, by: number): Change {
  const title = `The run now has ${by > 0 ? 'more' : 'fewer'} ${size.toLowerCase()}.`;
  const notes: Partial<Record<Size, string>> = {
    Brokers: 'Kafka moves no replica to a new broker.',
    Consumers: hasGroup(shown.text) ? ONE_OWNER : 'Each reads all partitions. Tick Group to share them.',
  };
  const notice = noticeOfRestart(shown, size, title, by > 0 ? notes[size] : '');
  const edits = editsToResize(shown, size, by);
  return { text: edits.length > 0 ? withEdits(shown.text, edits) : shown.text, t: timeOf(shown), notice };
}

/** The first producer writes the record, as soon as that producer has started. */
export function writingRecord(shown: Shown): Change {
  const { run } = shown.answer;
  const [first] = clientsOf(shown.text, 'producer');
  if (!first) return { text: shown.text, t: timeOf(shown) };
  const at = Math.max(timeAfter(run, shown.cursor.moment), shown.answer.first_write ?? 0);
  const times = [...(first.client.also_at ?? []) as string[], timeText(at)];
  const longer = at + SECOND > run.until ? [{ path: ['until'], value: timeText(run.until + 10 * SECOND) }] : [];
  return {
    text: withEdits(shown.text, [{ path: ['clients', first.index, 'also_at'], value: times }, ...longer]),
    t: at,
    notice: noticeOf(shown, `Record written at ${clockText(at)}`, 'Press Play or Next to follow the record.'),
  };
}

export function typing(shown: Shown | undefined, text: string): Change {
  if (!shown) return { text };
  const notice = { tag: RESTARTED, title: 'This is a new run of the edited text. The cursor kept its time.' };
  return { text, t: timeOf(shown), row: shown.cursor.row, notice };
}
