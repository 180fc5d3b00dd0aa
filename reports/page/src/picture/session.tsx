import type { JSX } from 'preact';
import { Pick } from './pick.tsx';
import { classes, linkTarget, nameOf, say, serverOf, troubleOf, useSight } from './sight.ts';
import { ringText, TimerRing } from './timer.tsx';

/** A broker's ephemeral nodes in ZooKeeper, or its session at the active controller. */
export function Session({ node }: { node: number }): JSX.Element {
  const sight = useSight();
  const { session, sessionNote, registered, holds, ring, watches } = serverOf(sight, node);
  return (
    <div class="session">
      {holds && <b class="holds">{holds}</b>}
      {registered ? <span class="path">{session}</span> : <s class="path">{session}</s>}
      {ring && <TimerRing ring={ring} />}
      {watches && !sessionNote && !ring?.urgent &&
        <span class="fate watch">{say(sight, 'watches {}', watches)}</span>}
      {sessionNote && <b class="fate">{sessionNote}</b>}
      {ring?.urgent && <b class="fate urgent" aria-hidden="true">{ringText(sight, ring)}</b>}
      {ring?.note && <small>{ring.note}</small>}
    </div>
  );
}

/** The connection on which a broker keeps its session alive. */
export function SessionWire({ node }: { node: number }): JSX.Element | null {
  const sight = useSight();
  const { registry } = sight.frame;
  if (registry < 0 || registry === node) return null;
  const { registered, ring } = serverOf(sight, node);
  const trouble = troubleOf(sight, node, registry);
  const sends = sight.messages.some(({ from, to }) => from === node && to === registry);
  const receives = sight.messages.some(({ from, to }) => from === registry && to === node);
  const link = say(sight, 'link {}', `${nameOf(sight, node)} ${nameOf(sight, registry)}`);
  const isIdle = !registered && !trouble && !sends && !receives;
  return (
    <Pick class={classes('session-wire', trouble, isIdle && 'idle', ring?.urgent && 'silent')}
      target={linkTarget(sight, node, registry)}
      label={trouble ? `${link}, ${say(sight, trouble)}` : link}>
      {sends && <i class="tip leftward" />}
      {receives && <i class="tip rightward" />}
      {trouble === 'cut' && <i class="cross" />}
    </Pick>
  );
}
