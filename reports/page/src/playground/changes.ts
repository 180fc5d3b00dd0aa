// What each action of the user does to the scenario, and what the page then says.
import type { Edit } from '../engine/requests.ts';
import { clockText } from '../stage/words.ts';
import type { Change, Shown } from './experiment.ts';
import { type FaultMembers, type Timing, timeAfter, withEdits, withFault, withTiming } from './scenario_text.ts';

const RESTARTED = 'The run restarted';
const FAULT_IS_NEXT = 'What will happen now? Press Next to find out.';

const timeOf = ({ answer, cursor }: Shown) => answer.run.moments[cursor.moment].t;

/** `restarts` is true for the kinds of fault that change the boot of the cluster. */
export function addingFault(shown: Shown, members: FaultMembers, restarts = false): Change {
  const { run, faults } = shown.answer;
  const at = timeAfter(run, shown.cursor.moment);
  const notice = restarts
    ? { tag: RESTARTED, title: 'This action also changes how the cluster starts, so earlier events can differ.' }
    : { tag: `Fault added at ${clockText(at)}`, title: FAULT_IS_NEXT };
  const fresh = faults.filter((fault) => fault.index >= 0).length;
  return { text: withFault(shown.text, members, at, run.until), t: Math.min(timeOf(shown), at - 1), notice, fresh };
}

export function movingFault({ text, answer }: Shown, index: number, timing: Timing): Change {
  const notice = { tag: `Fault moved to ${clockText(timing.at)}`, title: FAULT_IS_NEXT };
  return { text: withTiming(text, index, timing, answer.run.until), t: timing.at - 1, notice, fresh: index };
}

export function removingFault(shown: Shown, index: number): Change {
  const notice = { tag: 'Fault removed', title: 'The run now goes on without the fault.' };
  return { text: withEdits(shown.text, [{ path: ['faults', index] }]), t: timeOf(shown), notice };
}

/** `what` names the new mode, version or setting. */
export function restarting({ text }: Shown, edits: Edit[], what: string): Change {
  const notice = { tag: RESTARTED, title: `This is a new run with ${what} from the very beginning.` };
  return { text: withEdits(text, edits), notice };
}

export function typing(shown: Shown | undefined, text: string): Change {
  if (!shown) return { text };
  const notice = { tag: RESTARTED, title: 'This is a new run of the edited text. The cursor kept its time.' };
  return { text, t: timeOf(shown), notice: text === shown.text ? undefined : notice };
}
