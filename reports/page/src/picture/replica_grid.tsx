// Every replica by broker and rack. Many partitions fold into counts for each broker, and many brokers for each rack.
import type { JSX } from 'preact';
import { exactCount } from './columns.ts';
import { Members } from './members.tsx';
import { Pick, Rack } from './pick.tsx';
import { clusterAt, REPLICA_STATES, type Replicas, replicasAt } from './scene.ts';
import { classes, nameOf, nodesOfKind, nodeTarget, say, serverOf, useSight } from './sight.ts';

const BROKER_ROWS_MAX = 24;
const USUAL_STATES = ['leader', 'leader down', 'in sync', 'behind', 'down'];

interface Opener { onOpen: (board: number) => void }

/** ZooKeeper or a controller. */
export function Office({ node }: { node: number }): JSX.Element {
  const sight = useSight();
  const { look, state, badge, zombie } = serverOf(sight, node);
  const isVoter = sight.data.scene.hasQuorum;
  const standby = state ? say(sight, 'controller') : say(sight, 'standby controller');
  const role = zombie || !isVoter ? badge : badge ? say(sight, 'active controller') : standby;
  const words = [nameOf(sight, node), role, state].filter(Boolean).join(' ');
  return (
    <Pick class={classes('office', look, badge && !zombie && 'active')} target={nodeTarget(sight, node)} label={words}>
      {words}
    </Pick>
  );
}

function Counts({ replicas, onOpen }: Opener & { replicas: Replicas }): JSX.Element {
  const { partitions } = useSight().data.scene;
  return (
    <div class="counts" lang="en">
      {replicas.map(([count, ...boards], state) => {
        const content = <><i data-state={REPLICA_STATES[state]} data-count={count} />{exactCount(count)}</>;
        const label = `${exactCount(count)} ${REPLICA_STATES[state]}`;
        if (boards.length === 0) return count > 0 && <span key={state} role="img" aria-label={label}>{content}</span>;
        const title = `${label}, such as ${partitions[boards[0]]}`;
        return (
          <button key={state} title={title} aria-label={title} onClick={() => onOpen(boards[0])}>{content}</button>
        );
      })}
    </div>
  );
}

function BrokerName({ node }: { node: number }): JSX.Element {
  const sight = useSight();
  const { look, state, sessionNote, marks = [] } = serverOf(sight, node);
  const name = nameOf(sight, node);
  return (
    <Pick class={classes('broker-name', look, marks.length > 0 && 'marked')} target={nodeTarget(sight, node)}
      label={[name, state, sessionNote, ...marks].filter(Boolean).join(', ')}>{name}</Pick>
  );
}

function BrokerRow({ node, onOpen }: Opener & { node: number }): JSX.Element {
  const sight = useSight();
  const { scene } = sight.data;
  const replicas = replicasAt(scene, node, sight.moment);
  const name = nameOf(sight, node);
  // The keyboard reaches each partition through the menu of the Partition view, instead of through hundreds of cells.
  const cells = replicas.flatMap(([, ...boards], state) => boards.map((board, i) => (
    <button key={board} class={i === 0 ? 'first' : ''} data-state={REPLICA_STATES[state]} data-count={1} tabIndex={-1}
      title={say(sight, '{} on {}: {}', scene.partitions[board], name, say(sight, REPLICA_STATES[state]))}
      onClick={() => onOpen(board)} />
  )));
  return (
    <div class="broker-row">
      <BrokerName node={node} />
      {scene.userBoards < scene.allPartitions ? <Counts {...{ replicas, onOpen }} /> : <div>{cells}</div>}
    </div>
  );
}

export function ReplicaGrid({ onOpen }: Opener): JSX.Element {
  const sight = useSight();
  const { data: { scene }, moment } = sight;
  const { partitions, racksDown = [] } = clusterAt(scene, moment);
  const brokers = nodesOfKind(sight, 'broker');
  const offices = [...nodesOfKind(sight, 'zookeeper', 'controller'),
    ...brokers.filter((node) => serverOf(sight, node).badge ?? scene.voters.includes(node))];
  const racks = [...new Set(brokers.map((node) => scene.racks[node]))];
  const sumOf = (nodes: number[]): Replicas => REPLICA_STATES.map((_, state) => {
    const groups = nodes.map((node) => replicasAt(scene, node, moment)[state]);
    return [groups.reduce((sum, [count]) => sum + count, 0), ...groups.flatMap((group) => group.slice(1, 2))];
  });
  const officesIn = (isHere: (rack: string) => boolean) =>
    offices.map((node) => isHere(scene.racks[node]) && <Office key={node} node={node} />);
  return (
    <>
      <div class="offices">{officesIn((rack) => !racks.includes(rack))}</div>
      <div class="racks">
        {racks.map((rack) => {
          const members = brokers.filter((node) => scene.racks[node] === rack);
          return (
            <div key={rack} class={classes('rack-box', racksDown.includes(rack) && 'out')}>
              <div class="rack-head">
                {rack ? <Rack name={rack} /> : <b>{say(sight, 'Brokers')}</b>}
                {racksDown.includes(rack) && <b>{say(sight, 'is down')}</b>}
                <div class="offices">{officesIn((own) => own === rack)}</div>
              </div>
              {brokers.length > BROKER_ROWS_MAX ? (
                <>
                  <Counts replicas={sumOf(members)} onOpen={onOpen} />
                  <div class="broker-tiles">{members.map((node) => <BrokerName key={node} node={node} />)}</div>
                </>
              ) : (
                <div class="broker-rows">{members.map((node) => <BrokerRow key={node} {...{ node, onOpen }} />)}</div>
              )}
            </div>
          );
        })}
      </div>
      <Members />
      <div class="whole-foot">
        <p class="summary" lang="en"><b data-tone={partitions.tone}>{partitions.stress}</b>{partitions.rest}</p>
        <p class="states">
          {sumOf(brokers).map(([count], state) => (count > 0 || USUAL_STATES.includes(REPLICA_STATES[state])) &&
            <span key={state}><i data-state={REPLICA_STATES[state]} />{say(sight, REPLICA_STATES[state])}</span>)}
        </p>
      </div>
    </>
  );
}
