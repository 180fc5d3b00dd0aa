// A small cluster with its records: the producers' queues, a row for each broker, a column for each partition.
import type { JSX } from 'preact';
import './matrix.css';
import { exactCount, shortCount } from './columns.ts';
import { Bolt, Pick } from './pick.tsx';
import { Office } from './replica_grid.tsx';
import { type Route, Routes } from './routes.tsx';
import { type Board, boardAt, clusterAt, REPLICA_STATES, replicasAt, type Row } from './scene.ts';
import { classes, nameOf, nodesOfKind, nodeTarget, serverOf, useSight } from './sight.ts';
import { ProgressBar, Queue } from './waits.tsx';

/** A row has room for about this many records. */
const RECORDS_MAX = 12;
const LEGEND = [['committed', 'committed'], ['open', 'not known to be committed'], ['disk', 'on a stopped broker']];

function Records({ row, board, most }: { row: Row; board: Board; most: number }): JSX.Element {
  const cells = row.spans.flatMap(([at, , look, labels]) => labels.map((label, i) =>
    ({ look, label, from: board.edges[at + i], count: board.edges[at + i + 1] - board.edges[at + i] })));
  const held = cells.filter(({ look }) => look !== 'missing');
  const singles = held.slice(held.map(({ count }) => count > 1).lastIndexOf(true) + 1);
  const shown = singles.slice(held.length > most ? 1 - most : -most);
  const earlier = held.slice(0, held.length - shown.length).reduce((sum, { count }) => sum + count, 0);
  return (
    <span class="records">
      {earlier > 0 && <small>{shortCount(earlier)}{shown.length > 0 ? ' +' : ' records'}</small>}
      {shown.map(({ look, label, from }) => <i key={from} class={look}>{label}</i>)}
      {held.length < cells.length && <i class="missing" />}
    </span>
  );
}

function Clients({ routes, reads }: { routes: Route[]; reads: boolean }): JSX.Element | null {
  const sight = useSight();
  const entries = routes.filter(({ client }) => Boolean(client.reads) === reads);
  const nodes = [...new Set(entries.map(({ client }) => client.node))].sort((a, b) => a - b);
  return nodes.length === 0 ? null : (
    <div class={classes('client-column', reads && 'readers')}>
      {nodes.map((node) => (
        <div key={node} class="client-box">
          <Pick class="client-name" target={nodeTarget(sight, node)} label={nameOf(sight, node)}>
            <b>{reads ? 'Consumer' : 'Producer'}</b> {nameOf(sight, node)}
          </Pick>
          {entries.map(({ board, client }) => client.node === node && (
            <p key={board} data-place={`${node} ${board}`}>
              <span>{sight.data.scene.partitions[board]}: {client.status}</span>
              {client.broker !== undefined && (
                <span class={classes('route', client.flow)}>
                  ({client.flow === 'broken' ? 'cannot reach' : 'uses'} {nameOf(sight, client.broker)})
                </span>
              )}
              <Queue client={client} />
              {client.obstacle && <small>{client.obstacle}</small>}
              {client.alarm && <b data-tone="bad">{client.alarm}</b>}
            </p>
          ))}
        </div>
      ))}
    </div>
  );
}

interface MatrixProps {
  hasFollowers: boolean;
  onOpen: (board: number) => void;
}

function BrokerLine(props: MatrixProps & { node: number; boards: Board[] }): JSX.Element | null {
  const { node, boards, hasFollowers, onOpen } = props;
  const sight = useSight();
  const { scene } = sight.data;
  const { look, state = 'running', badge, marks = [], progress } = serverOf(sight, node);
  const replicas = replicasAt(scene, node, sight.moment);
  const states = boards.map((_, board) => REPLICA_STATES[replicas.findIndex((group) => group.includes(board, 1))]);
  if (!hasFollowers && !states.some((one) => one?.startsWith('leader'))) return null;
  const words = [state, hasFollowers && badge, ...marks].filter(Boolean).join(', ');
  const name = nameOf(sight, node);
  return (
    <div class="broker-line" data-broker={node}>
      <Pick class={classes('broker-card', look)} target={nodeTarget(sight, node)} label={`${name}, ${words}`}>
        <b>{name}</b><span>{words}</span><ProgressBar progress={progress} /><Bolt />
      </Pick>
      {boards.map((board, i) => {
        const row = board.rows.find((one) => one.node === node);
        if (!row || !states[i] || (!hasFollowers && !states[i].startsWith('leader'))) return <span key={i} />;
        const role = { 'in sync': 'follower', behind: 'out of sync', down: 'follower down' }[states[i]] ?? states[i];
        return (
          <button key={i} class="copy" data-role={states[i]} data-place={`${node} ${i}`} onClick={() => onOpen(i)}
            title={`${scene.partitions[i]} on ${name}`}>
            <span>{row.look === 'zombie' ? row.role : role}</span>
            {row.progress ? <ProgressBar progress={row.progress} />
              : <Records {...{ row, board }} most={Math.floor(RECORDS_MAX / boards.length)} />}
          </button>
        );
      })}
    </div>
  );
}

export function Matrix(props: MatrixProps): JSX.Element {
  const sight = useSight();
  const { data: { scene }, moment } = sight;
  const boards = scene.partitions.map((_, board) => boardAt(scene, board, moment));
  const { totals: [done, failed, lost], gauges: { waiting = 0 } } = clusterAt(scene, moment);
  const brokers = nodesOfKind(sight, 'broker');
  const routes = boards.flatMap(({ rows }, board) =>
    rows.flatMap(({ clients = [] }) => clients.map((client) => ({ board, client }))));
  return (
    <>
      <div class={classes('matrix', Math.max(brokers.length, boards.length) > 3 && 'dense')}>
        <Clients routes={routes} reads={false} />
        <div class="broker-lines" style={{ '--partitions': boards.length }}>
          <div class="broker-line head">
            <b>Brokers</b>{scene.partitions.map((name) => <b key={name}><span>Partition </span>{name}</b>)}
          </div>
          {brokers.map((node) => <BrokerLine key={node} {...props} {...{ node, boards }} />)}
        </div>
        <Clients routes={routes} reads />
        <Routes routes={routes} />
      </div>
      <div class="whole-foot">
        <p class="summary">
          {exactCount(done)} completed · <b>{exactCount(waiting)} waiting</b> ·{' '}
          {failed > 0 && `${exactCount(failed)} given up · `}
          <span data-tone={lost > 0 ? 'bad' : undefined}>{exactCount(lost)} lost</span>
        </p>
        {props.hasFollowers && (
          <p class="states records">
            {LEGEND.map(([look, meaning]) => <span key={look}><i class={look} />{meaning}</span>)}
          </p>
        )}
        <div class="offices">
          {nodesOfKind(sight, 'zookeeper', 'controller').map((node) =>
            (sight.onPick ?? serverOf(sight, node).state) && <Office key={node} node={node} />)}
        </div>
      </div>
    </>
  );
}
