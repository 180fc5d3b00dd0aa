import type { ComponentChildren, JSX } from 'preact';
import type { RunData } from '../data.ts';
import type { Run } from '../lanes/run.js';
import type { FaultEditor } from './band.tsx';
import { cursorAtTime, stopFrom } from './cursor.ts';
import { useKeys } from './hooks.ts';
import { useSay } from './language.ts';
import { type Player, SPEEDS } from './player.ts';
import { TimeBar } from './time_bar.tsx';
import { Transport } from './transport.tsx';
import { WhyButton } from './why.tsx';
import { clockText } from './words.ts';

interface FooterProps {
  run: Run;
  stops: number[];
  moment: number;
  /** The last moment that the cursor may reach, and the last moment that the curtain does not hide. */
  last: number;
  horizon: number;
  isOpen: boolean;
  player: Player;
  editor?: FaultEditor;
  panel: ComponentChildren;
  /** They replace the time bar. */
  charts?: ComponentChildren;
  extras?: ComponentChildren;
  isCalm?: boolean;
  isStoryShown: boolean;
  onStory: () => void;
  onHelp: () => void;
  onMoment: (moment: number) => void;
}

interface ScrubberProps extends Pick<FooterProps, 'moment' | 'onMoment'> {
  data: RunData;
  onKeyDown?: (event: KeyboardEvent) => void;
}

/** A slider over the whole run, along the top edge of a footer. */
export function Scrubber({ data, moment, onMoment, onKeyDown }: ScrubberProps): JSX.Element {
  const say = useSay();
  const { t } = data.moments[moment];
  return (
    <input class="scrubber" type="range" aria-label={say('Time')} aria-valuetext={clockText(t)} step="any"
      min={data.moments[0].t} max={data.until} value={t} onKeyDown={onKeyDown}
      style={{ '--part': `${(100 * (t - data.moments[0].t)) / Math.max(1, data.until - data.moments[0].t)}%` }}
      onInput={(event) => {
        onMoment(cursorAtTime(data, event.currentTarget.valueAsNumber).moment);
        // If the cursor stays where it is, nothing is rendered, and the handle would leave the cursor.
        event.currentTarget.valueAsNumber = t;
      }} />
  );
}

/** The time bar, its controls and the curtain. */
export function Footer(props: FooterProps): JSX.Element {
  const { run, stops, moment, last, horizon, isOpen, player, editor, panel, isStoryShown, onStory, isCalm } = props;
  const data: RunData = run.data;
  const say = useSay();
  const go = (to: number) => {
    player.setPlaying(false);
    props.onMoment(to);
  };
  const step = (direction: number) => go(stopFrom(stops, moment, direction));
  const next = () => step(1);
  const back = () => step(-1);
  useKeys({
    ArrowRight: next, j: next, n: next, ArrowLeft: back, k: back, N: back,
    '.': () => go(moment + 1), ',': () => go(moment - 1), Home: () => go(0), End: () => go(last),
    ' ': () => player.setPlaying(!player.playing),
  });
  const extras = (
    <>
      <span class="small-steps" role="group" aria-label="Moments between the stops">
        <button class="quiet" aria-label="Previous moment" title="Previous moment (,)" aria-disabled={moment === 0}
          onClick={() => go(moment - 1)}>‹</button>
        {!props.extras && <span aria-hidden="true">Moment</span>}
        <button class="quiet" aria-label="Next moment" title="Next moment (.)" aria-disabled={moment >= last}
          onClick={() => go(moment + 1)}>›</button>
      </span>
      <select class="quiet" aria-label="Speed" value={player.speed}
        onChange={(event) => player.setSpeed(Number(event.currentTarget.value))}>
        {SPEEDS.map((speed) => <option key={speed} value={speed}>{speed}×</option>)}
      </select>
      <button class="quiet" aria-pressed={isStoryShown} onClick={onStory}>Whole story</button>
      {props.extras}
      <WhyButton quiet />
      <button class="quiet help" aria-haspopup="dialog" onClick={props.onHelp}>Help</button>
    </>
  );
  return (
    <footer class={props.charts ? 'bottom with-charts' : 'bottom'}>
      <Scrubber data={data} moment={moment} onMoment={go} />
      {props.charts ?? <TimeBar {...{ run, stops, moment, horizon, editor, isCalm }} onMoment={go} />}
      <Transport playing={player.playing} canGoBack={moment > 0} canGoOn={moment < last} onStep={step}
        onPlay={player.setPlaying}>
        {isCalm ? <WhyButton quiet /> : extras}
      </Transport>
      <section class={isOpen ? 'curtain open' : 'curtain'} aria-label={say('Curtain')}>{panel}</section>
    </footer>
  );
}
