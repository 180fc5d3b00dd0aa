// Records that wait, and work that takes long.
import type { JSX } from 'preact';
import { exactCount } from './columns.ts';
import type { Client, Progress } from './scene.ts';
import { classes } from './sight.ts';

export function Queue({ client }: { client: Client }): JSX.Element | null {
  const { waiting = 0, queue = [], delay } = client;
  if (waiting === 0) return null;
  const rest = waiting > queue.length && `${queue.length > 0 ? '+' : ''}${exactCount(waiting - queue.length)} `;
  return (
    <span class={classes('queue', delay && 'late')} data-waiting={waiting}>
      {queue.map((name) => <i key={name}>{name}</i>)}
      <b>{rest}{delay ? `waiting ${delay}` : 'on the way'}</b>
    </span>
  );
}

export function ProgressBar({ progress }: { progress?: Progress }): JSX.Element | null {
  if (!progress) return null;
  const { text, percent } = progress;
  return <span class="work" style={{ '--done': `${percent}%` }}>{text}, {percent}&nbsp;%&nbsp;done</span>;
}
