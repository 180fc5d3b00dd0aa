// What the curtain offers while something is broken: the time until the cluster reacts, a jump there, and a repair.
import type { ComponentChildren, JSX } from 'preact';
import type { RunData } from '../data.ts';
import { clusterAt, serverAt } from '../picture/scene.ts';
import { cursorAt } from '../stage/cursor.ts';
import { Panel } from '../stage/panel.tsx';
import { lengthText, SECOND } from '../stage/words.ts';
import { addingFault } from './changes.ts';
import type { Experiment, Shown } from './experiment.ts';
import { subscriberNames } from './scenario_text.ts';

/** A periodic check notices an expired timer within about this time. */
const TIME_TO_NOTICE = 5 * SECOND;

/** The story line that follows from a timer, or else the first moment after the timer. */
function momentOfExpiry({ moments }: RunData, due: number): number {
  const told = moments.findIndex(({ t, line }) => line >= 0 && t >= due && t <= due + TIME_TO_NOTICE);
  return told >= 0 ? told : moments.findIndex(({ t }, at) => t >= due || at === moments.length - 1);
}

interface TurnProps {
  experiment: Experiment;
  shown: Shown;
}

/** Starts or resumes the first server or member of a group that does not run. */
export function RepairButton({ experiment, shown: { text, answer, cursor } }: TurnProps): JSX.Element | null {
  const { nodes, scene, moments } = answer.run;
  const members = subscriberNames(text);
  const hasRun = (node: number) =>
    moments.some((_, at) => at < cursor.moment && serverAt(scene, node, at)?.look === 'plain');
  const [absent] = nodes.flatMap(({ name, kind }, node) => {
    const look = serverAt(scene, node, cursor.moment)?.look;
    if (look !== 'down' && look !== 'paused') return [];
    return kind !== 'client' || (members.includes(name) && hasRun(node)) ? [{ name, isPaused: look === 'paused' }] : [];
  });
  if (!absent || moments[cursor.moment].t < 0) return null;
  const { name, isPaused } = absent;
  const repair = () => experiment.apply((now) => addingFault(now, { [isPaused ? 'resume' : 'start']: name }));
  return <button class="btn second repair" onClick={repair}>{isPaused ? 'Resume' : 'Restart'} {name}</button>;
}

export function isOutage({ answer: { run }, cursor: { moment } }: Shown): boolean {
  const { headline: { tone }, countdown } = clusterAt(run.scene, moment);
  return run.moments[moment].t >= 0 && (tone === 'bad' || countdown !== undefined);
}

export function OutagePanel(props: TurnProps & { curtain: ComponentChildren }): JSX.Element {
  const { experiment, shown: { answer: { run }, cursor: { moment } }, curtain } = props;
  const { countdown, reasons, partitions, headline, gauges } = clusterAt(run.scene, moment);
  const now = run.moments[moment].t;
  // Without a timer, the distance to the next event would give away what the curtain hides.
  const to = countdown ? momentOfExpiry(run, countdown.due)
    : run.moments.findIndex(({ line }, at) => (at > moment && line >= 0) || at === run.moments.length - 1);
  const skip = (
    <button class="btn go" onClick={() => experiment.setCursor(cursorAt(run, to))}>
      Skip {countdown ? lengthText(run.moments[to].t - now) : 'ahead'}
    </button>
  );
  const isAboutState = run.moments[moment].line < 0 && !run.moments[moment].kind;
  const state = partitions.stress ? partitions : headline;
  const title = countdown ? `In ${lengthText(countdown.due - now)}, ${countdown.expiry}.`
    : (isAboutState && reasons[0]) || `${state.stress ?? ''}${state.rest ?? ''}`;
  return (
    <Panel tag={gauges.leaderless ? 'Outage' : 'Trouble'} tone="bad" title={title}
      actions={<>{skip}<RepairButton {...props} />{curtain}</>} />
  );
}
