// What the curtain offers while something is broken: the time until the cluster reacts, a jump there, and a repair.
import type { ComponentChildren, JSX } from 'preact';
import type { RunData } from '../data.ts';
import { clusterAt, serverAt } from '../picture/scene.ts';
import { cursorAt } from '../stage/cursor.ts';
import { useSay } from '../stage/language.ts';
import { Panel } from '../stage/panel.tsx';
import { lengthText, SECOND } from '../stage/words.ts';
import { addingFault } from './changes.ts';
import type { Experiment, Shown } from './experiment.ts';
import { subscriberNames } from './scenario_text.ts';
import type { Trouble } from './trouble.ts';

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
  const say = useSay();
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
  const label = say(`${isPaused ? 'Resume' : 'Restart'} ${name}`);
  return <button class="btn second repair" onClick={repair}>{label}</button>;
}

interface OutageProps extends TurnProps {
  trouble: Trouble;
  /** The button that adds a fault. */
  crash: ComponentChildren;
  curtain: ComponentChildren;
}

export function OutagePanel(props: OutageProps): JSX.Element {
  const { experiment, shown: { answer: { run }, cursor: { moment } }, trouble, crash, curtain } = props;
  const { countdown } = clusterAt(run.scene, moment);
  const say = useSay();
  const now = run.moments[moment].t;
  // Without a timer, the distance to the next event would give away what the curtain hides.
  const to = countdown ? momentOfExpiry(run, countdown.due)
    : run.moments.findIndex(({ line }, at) => (at > moment && line >= 0) || at === run.moments.length - 1);
  const skip = (
    <button class="btn go" onClick={() => experiment.setCursor(cursorAt(run, to))}>
      {say(`Skip ${countdown ? lengthText(run.moments[to].t - now) : 'ahead'}`)}
    </button>
  );
  return (
    <Panel tag={say(trouble.tag)} tone="bad" title={say(trouble.title)}
      actions={<>{trouble.isSteady ? crash : skip}<RepairButton {...props} />{curtain}</>} />
  );
}
