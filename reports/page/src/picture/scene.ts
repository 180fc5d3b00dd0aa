// What the picture draws at each moment, as reports/scene writes it. reports/scene/views.h explains the members. Empty
// texts and lists and false flags are left out. A node is an index into `RunData.nodes`. The functions below return
// each label as a text in the wording of the scene.
import type { Column } from '../charts/overview.ts';
import type { RunData } from '../data.ts';
import { FULL_ENGLISH, type Label, type Wording, wordsOf } from './wording.ts';

/** Pairs of a moment and the index of the part that is shown from that moment on. */
type Track = number[];

export interface Scene {
  /** By node. The name is empty if the node stands in no rack. */
  racks: string[];
  /** The partitions that have a board. One more board follows, for the quorum or for brokers without logs. */
  partitions: string[];
  /** How many of those are not internal. They come first. */
  userBoards: number;
  /** Without the internal partitions, which keep the offsets of groups. */
  allPartitions: number;
  internalPartitions: number;
  otherPartitions: number;
  hasQuorum: boolean;
  hasTiles: boolean;
  /** Whether the records of all partitions fit into one picture. */
  isSmall: boolean;
  voters: number[];
  parts: unknown[];
  cluster: Track;
  brokers: Track[];
  frames: Track;
  servers: Track[];
  boards: Track[];
  /** Each change of the counts of all partitions, with the first moment that shows it. */
  countChanges: [t: number, moment: number, leaderless: number, underReplicated: number, belowMinIsr: number][];
  /** Only the page sets it. */
  wording?: Wording;
}

export interface Ring { due: number; span: number; urgent?: true; label: string; note?: string }
export interface Note { at: number; text: string; tone?: 'bad'; epoch?: number }
export type Span = [at: number, epoch: number, look: string, labels: string[]];
export interface Ghost { spans: Span[]; note: Note }
export interface Message { from: number; to: number; text: string; waits?: true; parked?: true; token?: string }
export interface Progress { percent: number; text: string }
export interface Statement { stress?: string; rest?: string; tone?: 'bad' | 'warn' | 'good' }
export interface Link { from: number[]; to: number[]; cut?: true; oneWay?: true; text: string }

export interface Server {
  look: 'plain' | 'paused' | 'down';
  state?: string;
  badge?: string;
  zombie?: true;
  marks?: string[];
  session?: string;
  sessionNote?: string;
  registered?: true;
  holds?: string;
  watches?: string;
  term?: string;
  coordinates?: string;
  group?: string;
  duty?: string;
  progress?: Progress;
  ring?: Ring;
}

export interface Client {
  node: number;
  reads?: true;
  setting: string;
  status: string;
  alarm?: string;
  stopped?: true;
  at?: number;
  waiting?: number;
  queue?: string[];
  delay?: string;
  obstacle?: string;
  broker?: number;
  flow?: 'flows' | 'waits' | 'broken';
  distance?: string;
}

export interface Row {
  node: number;
  look: Server['look'] | 'leader' | 'elected' | 'zombie' | 'candidate';
  epoch: number;
  role: string;
  term?: string;
  detail?: string;
  spans: Span[];
  epochs: Note[];
  note?: Note;
  highWatermark?: Note;
  commits?: Note[];
  ghosts: Ghost[];
  ring?: Ring;
  asides?: string[];
  clients?: Client[];
  distances?: string[];
  progress?: Progress;
}

export interface Board {
  edges: number[];
  rows: Row[];
  summary: string;
  rule?: string;
  alarm?: string;
  losses?: string[];
  messages?: Message[];
}

export interface Frame {
  board: number;
  partition: number;
  /** The node at which brokers have their sessions, or -1. */
  registry: number;
  links: Link[];
  messages?: Message[];
  alarms?: string[];
}

export interface WholeCluster {
  /** A gauge that is zero is left out. */
  gauges: Partial<Record<Column, number>>;
  totals: [acknowledged: number, failed: number, lost: number];
  headline: Statement;
  partitions: Statement;
  countdown?: { due: number; expiry: string };
  racksDown?: string[];
  lines?: number[];
  reasons: string[];
}

/** In the order of ReplicaState. */
export const REPLICA_STATES = ['leader', 'leader down', 'elected', 'in sync', 'behind', 'being added', 'down'];
/** For each state: how many replicas of a broker are in it, and the boards of those that have a board. */
export type Replicas = [count: number, ...boards: number[]][];

/** A part as it is stored: the members `K` are indexes of other parts. */
type Stored<T, K extends keyof T> = Omit<T, K> & Record<K, number>;
type StoredRow = Stored<Omit<Row, 'ghosts'>, 'spans' | 'epochs'> & { ghosts?: Stored<Ghost, 'spans'>[] };
type StoredBoard = Stored<Omit<Board, 'rows'>, 'edges'> & { rows: number[] };

/** Replaces each reference to a label by its words. A hidden label takes its message, note or ring with it. */
function worded(scene: Scene, stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null) return stored;
  if (Array.isArray(stored)) return stored.map((item) => worded(scene, item)).filter((item) => item !== undefined);
  if ('says' in stored) return wordsOf(scene.parts[stored.says as number] as Label, scene.wording ?? FULL_ENGLISH);
  const members = Object.entries(stored).map(([name, value]): [string, unknown] => [name, worded(scene, value)]);
  const isHidden = members.some(([name, value]) => (name === 'text' || name === 'label') && value === undefined);
  return isHidden ? undefined : Object.fromEntries(members);
}

const wordedParts = new WeakMap<Scene, unknown[]>();

function partOf(scene: Scene, index: number): unknown {
  const known = wordedParts.get(scene) ?? [];
  wordedParts.set(scene, known);
  return (known[index] ??= worded(scene, scene.parts[index]));
}

function partAt<T>(scene: Scene, track: Track, moment: number): T | undefined {
  let [low, high] = [0, track.length / 2];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (track[2 * middle] <= moment) low = middle + 1;
    else high = middle;
  }
  return low === 0 ? undefined : partOf(scene, track[2 * low - 1]) as T;
}

/** The metadata log has the empty name. */
export const boardNames = (scene: Scene): string[] => [...scene.partitions, ...(scene.hasQuorum ? [''] : [])];

export function frameAt(scene: Scene, moment: number): Frame {
  const frame = partAt<Stored<Frame, 'links'>>(scene, scene.frames, moment)!;
  return { ...frame, links: partOf(scene, frame.links) as Link[] };
}

export function clusterAt(scene: Scene, moment: number): WholeCluster {
  const stored = partAt<Stored<WholeCluster, 'headline' | 'partitions' | 'reasons'>>(scene, scene.cluster, moment)!;
  const [headline, partitions] = [stored.headline, stored.partitions].map((part) => scene.parts[part] as Statement);
  return { ...stored, headline, partitions, reasons: scene.parts[stored.reasons] as string[] };
}

export function replicasAt(scene: Scene, broker: number, moment: number): Replicas {
  return partAt<Replicas>(scene, scene.brokers[broker], moment) ?? [];
}

/** Undefined for ZooKeeper in KRaft mode. */
export function serverAt(scene: Scene, node: number, moment: number): Server | undefined {
  return partAt<Server>(scene, scene.servers[node], moment);
}

export function boardAt(scene: Scene, index: number, moment: number): Board {
  const board = partAt<StoredBoard>(scene, scene.boards[index], moment)!;
  const rows = board.rows.map((part): Row => {
    const row = partOf(scene, part) as StoredRow;
    const ghosts = (row.ghosts ?? []).map((ghost) => ({ ...ghost, spans: scene.parts[ghost.spans] as Span[] }));
    return { ...row, ghosts, spans: scene.parts[row.spans] as Span[], epochs: partOf(scene, row.epochs) as Note[] };
  });
  return { ...board, rows, edges: scene.parts[board.edges] as number[] };
}

/** The name of the running leader of the log that the moment is about. */
export function leaderAt({ scene, nodes }: RunData, moment: number): string | undefined {
  const { rows } = boardAt(scene, frameAt(scene, moment).board, moment);
  const leader = rows.find(({ look }) => look === 'leader' || look === 'elected');
  return leader && nodes[leader.node].name;
}
