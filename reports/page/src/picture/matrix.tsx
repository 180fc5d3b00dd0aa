// A small cluster with its records: the producers' queues, a row for each broker, a column for each partition.
import type { JSX } from 'preact';
import './matrix.css';
import { Unbroken } from '../stage/unbroken.tsx';
import { exactCount, shortCount } from './columns.ts';
import { membersOf } from './members.tsx';
import { Bolt, Pick } from './pick.tsx';
import { Office } from './replica_grid.tsx';
import { type Route, Routes } from './routes.tsx';
import { type Board, boardAt, clusterAt, REPLICA_STATES, replicasAt, type Row } from './scene.ts';
import { cellLook, classes, hasLayer, nameOf, nodesOfKind, nodeTarget, say, serverOf, useSight } from './sight.ts';
import { Timer } from './timer.tsx';
import { ProgressBar, progressText, Queue } from './waits.tsx';

/** A row has room for about this many records. */
const RECORDS_MAX = 12;
/** A longer offset would not fit under its record. */
const OFFSET_MAX = 999;

function Records({ row, board, most }: { row: Row; board: Board; most: number }): JSX.Element {
  const sight = useSight();
  const cells = row.spans.flatMap(([at, , look, labels]) => labels.map((label, i) =>
    ({ look, label, from: board.edges[at + i], count: board.edges[at + i + 1] - board.edges[at + i] })));
  const held = cells.filter(({ look }) => look !== 'missing');
  const singles = held.slice(held.map(({ count }) => count > 1).lastIndexOf(true) + 1);
  const shown = singles.slice(held.length > most ? 1 - most : -most);
  const hasOffsets = shown.every(({ from }) => from <= OFFSET_MAX);
  const earlier = held.slice(0, held.length - shown.length).reduce((sum, { count }) => sum + count, 0);
  const commitAt = (offset: number) => row.commits?.some(({ at }) => board.edges[at] === offset);
  return (
    <span class="records">
      {earlier > 0 && <small>{shortCount(earlier)} {shown.length > 0 ? '+' : say(sight, 'records')}</small>}
      {shown.map(({ look, label, from }, i) => (
        <i key={from} class={cellLook(sight, look)} data-offset={hasOffsets ? from : undefined}>
          {label}
          {commitAt(from) && <span class="commit-mark" />}
          {i + 1 === shown.length && commitAt(from + 1) && <span class="commit-mark after" />}
        </i>
      ))}
      {held.length < cells.length && <i class="missing" />}
    </span>
  );
}

function ClientBox({ node, routes, reads }: { node: number; routes: Route[]; reads: boolean }): JSX.Element {
  const sight = useSight();
  const { look, state, group, registered, duty, ring } = serverOf(sight, node);
  const [kind, name] = [reads ? say(sight, 'Consumer') : say(sight, 'Producer'), nameOf(sight, node)];
  const membership = [registered && group && say(sight, 'group {}', group), routes.length === 0 && state, duty];
  return (
    <div class={classes('client-box', duty && look)}>
      <Pick class="client-name" target={nodeTarget(sight, node)} label={`${kind} ${name}`}><b>{kind}</b> {name}</Pick>
      {duty && <span class="duty"><Unbroken text={membership.filter(Boolean).join(', ')} /></span>}
      {ring && <Timer ring={ring} />}
      {routes.map(({ board, client }) => (
        <p key={board} data-place={`${node} ${board}`}>
          <span>{sight.data.scene.partitions[board]}: {client.status}</span>
          {client.alarm && <b data-tone="bad">{client.alarm}</b>}
          {client.broker !== undefined && (
            <span class={classes('route', client.flow)}>
              ({client.flow === 'broken' ? say(sight, 'cannot reach {}', nameOf(sight, client.broker))
                : say(sight, 'uses {}', nameOf(sight, client.broker))})
            </span>
          )}
          <Queue client={client} />
          {client.obstacle && <small>{client.obstacle}</small>}
        </p>
      ))}
    </div>
  );
}

/** A member of a group has a box even while it owns no partition. */
function Clients({ routes, kinds }: { routes: Route[]; kinds: ('writes' | 'reads')[] }): JSX.Element | null {
  const sight = useSight();
  const boxes = kinds.flatMap((kind) => {
    const reads = kind === 'reads';
    const routed = routes.filter(({ client }) => Boolean(client.reads) === reads).map(({ client }) => client.node);
    const nodes = [...new Set([...routed, ...(reads ? membersOf(sight) : [])])].sort((a, b) => a - b);
    return nodes.map((node) =>
      <ClientBox key={node} {...{ node, reads }} routes={routes.filter(({ client }) => client.node === node)} />);
  });
  if (boxes.length === 0) return null;
  return <div class={classes('client-column', !kinds.includes('writes') && 'readers')}>{boxes}</div>;
}

function RecordLegend({ hasFollowers }: { hasFollowers: boolean }): JSX.Element {
  const sight = useSight();
  return (
    <p class="states records">
      {hasFollowers && hasLayer(sight, 'watermarks') ? (
        <>
          <span><i class="committed" />{say(sight, 'committed')}</span>
          <span><i class="open" />{say(sight, 'not known to be committed')}</span>
          <span><i class="disk" />{say(sight, 'on a stopped broker')}</span>
        </>
      ) : <span>{say(sight, 'The number under a record is its offset.')}</span>}
    </p>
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
  const { look, state = say(sight, 'running'), badge, coordinates, marks = [], progress } = serverOf(sight, node);
  const replicas = replicasAt(scene, node, sight.moment);
  const states = boards.map((_, board) => REPLICA_STATES[replicas.findIndex((group) => group.includes(board, 1))]);
  if (!hasFollowers && !states.some((one) => one?.startsWith('leader'))) return null;
  const words = [state, hasFollowers && badge, coordinates, ...marks].filter(Boolean).join(', ');
  const name = nameOf(sight, node);
  const label = [name, words, progress && progressText(sight, progress)].filter(Boolean).join(', ');
  const roles: Partial<Record<string, string>> =
    { 'in sync': say(sight, 'follower'), behind: say(sight, 'out of sync'), down: say(sight, 'follower down') };
  return (
    <div class="broker-line" data-broker={node}>
      <Pick class={classes('broker-card', look)} target={nodeTarget(sight, node)} label={label}>
        <b>{name}</b> <span>{words}</span> <ProgressBar progress={progress} /><Bolt />
      </Pick>
      {boards.map((board, i) => {
        const row = board.rows.find((one) => one.node === node);
        if (!row || !states[i] || (!hasFollowers && !states[i].startsWith('leader'))) return <span key={i} />;
        const shown = states[i] === 'behind' && !hasLayer(sight, 'isr') ? 'in sync' : states[i];
        const role = roles[shown] ?? say(sight, shown);
        return (
          <button key={i} class="copy" data-role={shown} data-place={`${node} ${i}`} onClick={() => onOpen(i)}
            title={say(sight, '{} on {}', scene.partitions[i], name)}>
            <span>{row.look === 'zombie' ? row.role : role}</span>
            {row.progress ? <ProgressBar progress={row.progress} />
              : <Records {...{ row, board }} most={Math.floor(RECORDS_MAX / boards.length)} />}
            {row.commits?.map(({ text }) => <span key={text} class="commit">{text}</span>)}
          </button>
        );
      })}
    </div>
  );
}

export function Matrix(props: MatrixProps): JSX.Element {
  const sight = useSight();
  const { data: { scene }, moment } = sight;
  const names = scene.partitions.slice(0, scene.userBoards);
  const boards = names.map((_, board) => boardAt(scene, board, moment));
  const { totals: [done, failed, lost], gauges: { waiting = 0 } } = clusterAt(scene, moment);
  const brokers = nodesOfKind(sight, 'broker');
  const routes = boards.flatMap(({ rows }, board) =>
    rows.flatMap(({ clients = [] }) => clients.map((client) => ({ board, client }))));
  // The committed offsets of a group need about as much height as one more broker.
  const isDense = Math.max(brokers.length + Math.min(membersOf(sight).length, 1), boards.length) > 3;
  return (
    <>
      <div class={classes('matrix', isDense && 'dense')}>
        {!sight.isCourse && <Clients routes={routes} kinds={['writes']} />}
        <div class="broker-lines" style={{ '--partitions': boards.length }}>
          <div class="broker-line head">
            <b>{say(sight, 'Brokers')}</b>
            {names.map((name) => <b key={name} data-partition={name}><span>{say(sight, 'Partition')} </span>{name}</b>)}
          </div>
          {brokers.map((node) => <BrokerLine key={node} {...props} {...{ node, boards }} />)}
        </div>
        <Clients routes={routes} kinds={sight.isCourse ? ['writes', 'reads'] : ['reads']} />
        <Routes routes={routes} />
      </div>
      <div class="whole-foot">
        <p class="summary">
          {say(sight, '{} completed', exactCount(done))} · <b>{say(sight, '{} waiting', exactCount(waiting))}</b> ·{' '}
          {failed > 0 && `${say(sight, '{} failed', exactCount(failed))} · `}
          <span data-tone={lost > 0 ? 'bad' : undefined}>{say(sight, '{} lost', exactCount(lost))}</span>
        </p>
        <RecordLegend hasFollowers={props.hasFollowers} />
        <div class="offices">
          {nodesOfKind(sight, 'zookeeper', 'controller').map((node) =>
            (sight.onPick ?? serverOf(sight, node).state) && <Office key={node} node={node} />)}
        </div>
      </div>
    </>
  );
}
