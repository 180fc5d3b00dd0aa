// The Cluster view: all partitions together, as one cell for each replica, or with their records if they are few.
import type { JSX } from 'preact';
import './whole_cluster.css';
import type { ClusterProps } from './cluster.tsx';
import { Matrix } from './matrix.tsx';
import { ReplicaGrid } from './replica_grid.tsx';
import { frameAt } from './scene.ts';
import { say, type Sight, SightContext } from './sight.ts';

const LINKS_MAX = 3;

/** "leaders" is like "records", but leaves out the followers. */
export type Layout = 'cells' | 'records' | 'leaders';

export function WholeCluster(props: Omit<ClusterProps, 'directed'> & { layout: Layout }): JSX.Element {
  const { data, moment, onPick, picked, onPin, layout, picksOnlyNodes, isCourse } = props;
  const frame = frameAt(data.scene, moment);
  const messages = frame.messages ?? [];
  const sight: Sight = { data, moment, frame, messages, onPick, picked, picksOnlyNodes, isCourse };
  const open = (board: number) => onPin?.(data.scene.partitions[board]);
  const more = frame.links.length > LINKS_MAX ? [say(sight, 'and {} more', frame.links.length - LINKS_MAX)] : [];
  const troubles = [...(frame.alarms ?? []), ...frame.links.slice(0, LINKS_MAX).map(({ text }) => text), ...more];
  return (
    <SightContext.Provider value={sight}>
      <div class="whole" lang={data.scene.wording?.language ?? 'en'}>
        {troubles.length > 0 && <p class="troubles">{troubles.map((text) => <b key={text}>{text}</b>)}</p>}
        {layout === 'cells' ? <ReplicaGrid onOpen={open} />
          : <Matrix onOpen={open} hasFollowers={layout === 'records'} />}
      </div>
    </SightContext.Provider>
  );
}
