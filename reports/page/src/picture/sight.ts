// What every part of the picture knows about the moment that is drawn.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { NodeInfo, RunData, Target } from '../data.ts';
import { type Board, type Frame, type Link, type Message, type Server, serverAt } from './scene.ts';
import { FULL_ENGLISH, type Layer, shows, wordsOf } from './wording.ts';

const COLOURS = 6;

export interface Sight {
  data: RunData;
  moment: number;
  frame: Frame;
  /** Those of the moment and those of the board that is shown. */
  messages: Message[];
  /** By epoch. It is missing if the epochs of the board are hidden. */
  colours?: Map<number, number>;
  onPick?: (target: Target, place: DOMRect) => void;
  picked?: Target;
  /** `onPick` gets only nodes, and no links or racks. */
  picksOnlyNodes?: boolean;
  /** As in a Direction. */
  isCourse?: boolean;
  /** The picture has no logs, clients or racks. */
  isBare?: boolean;
  /** The picture leaves out the quorum and its log for as long as no controller is in trouble. */
  hidesQuorum?: boolean;
}

export const SightContext = createContext<Sight | undefined>(undefined);
export const useSight = (): Sight => useContext(SightContext)!;

/** Words of the page's own, in the picture's language. `kind` is as in a Label. */
export function say({ data }: Sight, kind: string, ...values: (string | number)[]): string {
  return wordsOf({ kind, values: values.map(String) }, data.scene.wording ?? FULL_ENGLISH) ?? '';
}

export const hasLayer = ({ data }: Sight, layer: Layer): boolean => shows(data.scene.wording ?? FULL_ENGLISH, layer);

/** Without the high watermark, nothing would explain why some records are hollow, so all are simply "stored". */
export function cellLook(sight: Sight, look: string): string {
  return (look === 'open' || look === 'committed') && !hasLayer(sight, 'watermarks') ? 'stored' : look;
}

export function canPick({ onPick, picksOnlyNodes }: Sight, kind: Target['kind']): boolean {
  return onPick !== undefined && (kind === 'node' || !picksOnlyNodes);
}

export function nameOf({ data }: Sight, node: number): string {
  return data.nodes[node].kind === 'zookeeper' ? 'ZooKeeper' : data.nodes[node].name;
}

/** A course may not have introduced ZooKeeper yet. */
export function isKnown(sight: Sight, node: number): boolean {
  return wordsOf(nameOf(sight, node), sight.data.scene.wording ?? FULL_ENGLISH) !== undefined;
}

export function nodesOfKind({ data }: Sight, ...kinds: NodeInfo['kind'][]): number[] {
  const exists = (kind: string) => kind !== 'zookeeper' || !data.scene.hasQuorum;
  return data.nodes.flatMap(({ kind }, node) => (kinds.includes(kind) && exists(kind) ? [node] : []));
}

export function serverOf({ data, moment }: Sight, node: number): Server {
  return serverAt(data.scene, node, moment) ?? { look: 'plain' };
}

export function isQuorumHidden(sight: Sight): boolean {
  const controllers = nodesOfKind(sight, 'controller');
  const isWell = (node: number) => serverOf(sight, node).look === 'plain'
    && !sight.frame.links.some(({ from, to }) => from.includes(node) || to.includes(node));
  return Boolean(sight.hidesQuorum) && controllers.length > 0 && controllers.every(isWell);
}

export function nodeTarget({ data }: Sight, node: number): Target {
  return { kind: 'node', name: data.nodes[node].name };
}

export function linkTarget({ data }: Sight, from: number, to: number): Target {
  return { kind: 'link', from: data.nodes[from].name, to: data.nodes[to].name };
}

export function joins(link: Link, from: number, to: number): boolean {
  return link.from.includes(from) && link.to.includes(to);
}

/** The worst fault on the link between two nodes. */
export function troubleOf({ frame }: Sight, a: number, b: number): 'cut' | 'slow' | undefined {
  const links = a === b ? [] : frame.links.filter((link) => joins(link, a, b) || joins(link, b, a));
  return links.some((link) => link.cut) ? 'cut' : links.length > 0 ? 'slow' : undefined;
}

/** Colours repeat, so an epoch takes the next colour if the epoch before it on the board already has its own. */
export function coloursOf({ rows }: Board): Map<number, number> {
  const epochs = rows.flatMap((row) => row.epochs.flatMap(({ epoch }) => epoch ?? [])).sort((a, b) => a - b);
  let before = -1;
  return new Map([...new Set(epochs)].map((epoch) => {
    before = (epoch + (epoch % COLOURS === before ? 1 : 0)) % COLOURS;
    return [epoch, before];
  }));
}

/** The class that colours a leader epoch. Neighbouring colours differ in lightness too. */
export function epochClass({ colours }: Sight, epoch: number): string {
  if (!colours) return 'epoch-0';
  return `epoch-${colours.get(epoch) ?? epoch % COLOURS}`;
}

export function classes(...names: (string | false | undefined)[]): string {
  return names.filter(Boolean).join(' ');
}
