// Records that wait, and work that takes long.
import type { JSX } from 'preact';
import { exactCount } from './columns.ts';
import type { Client, Progress } from './scene.ts';
import { classes, say, type Sight, useSight } from './sight.ts';

export function Queue({ client }: { client: Client }): JSX.Element | null {
  const sight = useSight();
  const { waiting = 0, queue = [], delay } = client;
  if (waiting === 0) return null;
  const rest = waiting > queue.length && `${queue.length > 0 ? '+' : ''}${exactCount(waiting - queue.length)} `;
  return (
    <span class={classes('queue', delay && 'late')} data-waiting={waiting}>
      {queue.map((name) => <i key={name}>{name}</i>)}
      <b>{rest}{delay ? say(sight, 'waiting {}', delay) : say(sight, 'on the way')}</b>
    </span>
  );
}

export const progressText = (sight: Sight, { text, percent }: Progress): string =>
  say(sight, '{}, {} done', text, `${percent}\u00a0%`);

export function ProgressBar({ progress }: { progress?: Progress }): JSX.Element | null {
  const sight = useSight();
  if (!progress) return null;
  return <span class="work" style={{ '--done': `${progress.percent}%` }}>{progressText(sight, progress)}</span>;
}
