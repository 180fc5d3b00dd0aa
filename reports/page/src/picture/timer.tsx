import type { JSX } from 'preact';
import type { Ring } from './scene.ts';
import { classes, type Sight, useSight } from './sight.ts';

const timeLeft = ({ data, moment }: Sight, ring: Ring) => ring.due - data.moments[moment].t;

export function ringText(sight: Sight, ring: Ring): string {
  const left = timeLeft(sight, ring);
  if (!ring.urgent || left < 0) return ring.label;
  return `${ring.label} ${left < 99_500 ? `${Math.round(left / 1000)}\u00a0ms` : `${(left / 1e6).toFixed(1)}\u00a0s`}`;
}

/** A ring that empties as its timer runs down. */
export function TimerRing({ ring }: { ring: Ring }): JSX.Element {
  const sight = useSight();
  const share = Math.min(1, Math.max(0, timeLeft(sight, ring) / Math.max(1, ring.span)));
  return (
    <svg class={classes('ring', ring.urgent && 'urgent')} viewBox="0 0 28 28" role="img"
      aria-label={ringText(sight, ring)}>
      <circle cx="14" cy="14" r="11" />
      <circle class="left" cx="14" cy="14" r="11" pathLength="1" stroke-dasharray={`${share} 1`}
        transform="rotate(-90 14 14)" />
    </svg>
  );
}

export function Timer({ ring }: { ring: Ring }): JSX.Element {
  return (
    <div class={classes('timer', ring.urgent && 'urgent')}>
      <span aria-hidden="true">{ringText(useSight(), ring)}</span>
      <TimerRing ring={ring} />
    </div>
  );
}
