import type { JSX } from 'preact';
import { Card } from './card.tsx';
import type { Columns } from './columns.ts';
import { Log } from './log.tsx';
import { Pick, Rack } from './pick.tsx';
import type { Client, Row } from './scene.ts';
import { Session, SessionWire } from './session.tsx';
import { classes, nameOf, nodeTarget, say, serverOf, troubleOf, useSight } from './sight.ts';
import { Timer } from './timer.tsx';
import { ProgressBar, Queue } from './waits.tsx';

const CLIENTS_BESIDE_MAX = 3;

function ClientPill({ client, broker }: { client: Client; broker: number }): JSX.Element {
  const sight = useSight();
  const { racks } = sight.data.scene;
  const [name, host] = [nameOf(sight, client.node), nameOf(sight, broker)];
  const rack = racks[client.node];
  const place = rack && rack !== racks[broker] && say(sight, 'in {}', rack);
  const setting = client.reads ? [place || (name !== client.setting && client.setting)] : [client.setting, place];
  const words = setting.filter(Boolean).join(' ');
  const { ring } = serverOf(sight, client.node);
  const isCut = client.flow === 'broken' || troubleOf(sight, client.node, broker) === 'cut';
  return (
    <div class="client">
      {client.distance && <span class="distance">{say(sight, '{} from {}', client.distance, host)}</span>}
      <Pick class={classes('client-pill', client.reads && 'reads', client.stopped && 'stopped', isCut && 'cut')}
        target={nodeTarget(sight, client.node)}
        label={[name, words || client.setting, client.status].filter(Boolean).join(', ')}>
        <b>{name}</b> <span>{words}</span>
      </Pick>
      <span class={classes('status', client.at !== undefined && 'placed')}>{client.status}</span>
      {client.alarm && <b class="status bad">{client.alarm}</b>}
      <Queue client={client} />
      {ring && <Timer ring={ring} />}
    </div>
  );
}

export interface ReplicaRowProps {
  row: Row;
  columns: Columns;
  isQuorum: boolean;
  /** The row's line in the board's grid. */
  line: number;
}

/** One server of a board, framed by its rack. Its session, or its election timer, stands to the left of the frame. */
export function ReplicaRow({ row, columns, isQuorum, line }: ReplicaRowProps): JSX.Element {
  const sight = useSight();
  const rack = sight.data.scene.racks[row.node];
  const asides = [...(row.asides ?? []), ...(serverOf(sight, row.node).marks ?? [])];
  const [clients, distant] = [false, true].map((isDistant) => (row.clients ?? [])
    .filter(({ distance }) => Boolean(distance) === isDistant)
    .map((one) => <ClientPill key={one.node} client={one} broker={row.node} />));
  // A member's countdown would make the row much higher beside the log.
  const fit = clients.length <= CLIENTS_BESIDE_MAX && !row.clients?.some(({ node }) => serverOf(sight, node).ring);
  return (
    <div class="replica" style={{ gridRow: line }}>
      <div class="lead">{isQuorum ? row.ring && <Timer ring={row.ring} /> : <Session node={row.node} />}</div>
      {!isQuorum && <SessionWire node={row.node} />}
      <div class="frame">
        <Card row={row} hasBadge={!isQuorum} />
        {columns.edges.length > 0 && <Log {...{ row, columns }} hasLetters={!isQuorum} />}
        <div class="beside-log">
          {rack && !sight.isBare && <Rack name={rack} />}
          {row.distances?.map((text) => <span key={text} class="distance">{text}</span>)}
          <div class="asides">
            <ProgressBar progress={row.progress ?? serverOf(sight, row.node).progress} />
            {asides.map((text) => <span key={text} class="aside">{text}</span>)}
            {!isQuorum && row.ring && <Timer ring={row.ring} />}
            {fit && clients}
          </div>
        </div>
        {!fit && <div class="clients-below">{clients}</div>}
      </div>
      {distant.length > 0 && <div class="clients-below distant">{distant}</div>}
    </div>
  );
}
