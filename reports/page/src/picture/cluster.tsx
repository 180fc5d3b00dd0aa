import { Fragment, type JSX } from 'preact';
import type { RunData, Target } from '../data.ts';
import { BoardHead } from './board_head.tsx';
import { columnsOf, ROOM_FOR_WORDS } from './columns.ts';
import { useFit } from './fit.ts';
import { Members } from './members.tsx';
import { Others, othersOf, Tiles } from './others.tsx';
import { ReplicaRow } from './replica_row.tsx';
import { boardAt, boardNames, frameAt } from './scene.ts';
import { classes, coloursOf, hasLayer, isKnown, serverOf, type Sight, SightContext } from './sight.ts';
import { stagedBoard } from './staged_board.ts';
import { Gap, gapsOf, gridLineOf, Lines } from './traffic.tsx';
import './cluster.css';
import './log.css';
import './traffic.css';

export interface ClusterProps extends Pick<Sight, 'picksOnlyNodes' | 'isCourse' | 'isBare' | 'hidesQuorum'> {
  data: RunData;
  /** An index into `data.moments`. */
  moment: number;
  /** Called when the user chooses a node, a link or a rack. Without it, the picture offers none of them. */
  onPick?: (target: Target, place: DOMRect) => void;
  /** The target whose menu is open. */
  picked?: Target;
  /** The name of the partition that the user has chosen, or '' for the metadata log. A name survives a new run. */
  pinned?: string;
  onPin?: (name?: string) => void;
  /** The board that is shown unless the user has chosen one. By default, the picture follows the story. */
  directed?: number;
}

/** Draws the cluster at one moment. The picture fills its parent's width, and its height if there is room. */
export function Cluster(props: ClusterProps): JSX.Element {
  const { data, moment, onPick, picked, pinned, onPin, directed, picksOnlyNodes, isCourse, isBare } = props;
  const { scene } = data;
  const names = boardNames(scene);
  const chosen = pinned === undefined ? -1 : names.indexOf(pinned);
  const frame = frameAt(scene, moment);
  const index = chosen < 0 ? directed ?? frame.board : chosen;
  const view: Sight = { data, moment, frame, messages: [], onPick, picked, picksOnlyNodes, isCourse, isBare };
  const board = stagedBoard(view, boardAt(scene, index, moment));
  const isQuorum = scene.hasQuorum && index === scene.partitions.length;
  const arrived = index === frame.board ? frame.messages ?? [] : [];
  const pending = (board.messages ?? [])
    .filter((one) => !arrived.some(({ from, to }) => from === one.from && to === one.to));
  const messages = [...arrived, ...pending].filter(({ from, to }) => isKnown(view, from) && isKnown(view, to));
  const sight: Sight = { ...view, messages, hidesQuorum: props.hidesQuorum && !isQuorum };
  if (hasLayer(sight, isQuorum ? 'controller-epochs' : 'epochs')) sight.colours = coloursOf(board);
  const columns = columnsOf(board.edges, isQuorum && isCourse ? ROOM_FOR_WORDS : undefined);
  const others = isBare ? [] : othersOf(sight, index, board);
  const gaps = gapsOf(sight, board);
  const drawing = useFit([data.fingerprint, isQuorum, board.rows.length]);
  const isRegistryStopped = !isQuorum && frame.registry >= 0 && serverOf(sight, frame.registry).look !== 'plain';
  return (
    <SightContext.Provider value={sight}>
      <div class="cluster" lang={scene.wording?.language ?? 'en'}>
        <div class={classes('drawing', board.rows.length > 3 && 'crowded')} ref={drawing}>
          {frame.alarms?.map((text) => <p key={text} class="pill loss">{text}</p>)}
          <div class="board" role="group" aria-label={board.summary} data-partition={names[index]}>
            <i class={classes('lead-panel', isRegistryStopped && 'stopped')}
              style={{ gridRow: `${gridLineOf(0)} / span ${Math.max(1, 2 * board.rows.length - 1)}` }} />
            <BoardHead {...{ board, columns, index, isQuorum }} isPinned={chosen >= 0}
              onChoose={(to) => onPin?.(to === undefined ? undefined : names[to])} />
            {board.rows.map((row, i) => (
              <Fragment key={row.node}>
                <ReplicaRow {...{ row, columns, isQuorum }} line={gridLineOf(i)} />
                {gaps[i] && <Gap board={board} gap={i}>{gaps[i]}</Gap>}
              </Fragment>
            ))}
            <Lines board={board} />
          </div>
          <div class="below-board">
            <Members drawn={board.rows.flatMap(({ clients = [] }) => clients.map(({ node }) => node))} />
            {others.length > 0 && <Others {...{ others, isQuorum }} />}
          </div>
          {scene.hasTiles && <Tiles board={board} />}
        </div>
      </div>
    </SightContext.Provider>
  );
}
