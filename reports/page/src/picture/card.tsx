import type { JSX } from 'preact';
import { Bolt, Pick } from './pick.tsx';
import type { Row, Server } from './scene.ts';
import { classes, epochClass, nameOf, nodeTarget, serverOf, useSight } from './sight.ts';

export function Badge({ server }: { server: Server }): JSX.Element | null {
  return server.badge ? <span class={classes('badge', server.zombie && 'stale')}>{server.badge}</span> : null;
}

/** A server with its role. A leader is filled, a zombie is dashed, and a stopped process is hatched. */
export function Card({ row, hasBadge }: { row: Row; hasBadge: boolean }): JSX.Element {
  const sight = useSight();
  const server = serverOf(sight, row.node);
  const name = nameOf(sight, row.node);
  // A card has room for the controller epoch only if it has no detail. A zombie's card grows instead.
  const term = hasBadge && (server.zombie ?? !row.detail) ? server.term : undefined;
  const coordinates = hasBadge && server.coordinates;
  const words = [name, hasBadge && server.badge, row.role, row.term, row.detail, term, coordinates];
  return (
    <Pick class={classes('card', row.look, epochClass(sight, row.epoch))} target={nodeTarget(sight, row.node)}
      label={words.filter(Boolean).join(', ')}>
      <span class="card-head">
        <b class="name">{name}</b>{' '}
        {hasBadge && <Badge server={server} />}
      </span>{' '}
      <b class="role">{row.role}{row.term && <>, <small>{row.term}</small></>}</b>{' '}
      <span class="detail">{row.detail}</span>{' '}
      {term && <b class="term">{term}</b>}
      {coordinates && <span class="coordinates"> {coordinates}</span>}
      <Bolt />
    </Pick>
  );
}
