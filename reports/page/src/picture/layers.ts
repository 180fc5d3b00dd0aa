// What a lesson chooses of the picture: the log, the nodes, and the layers of detail that it has explained.
import type { RunData } from '../data.ts';
import { boardAt, boardNames, frameAt } from './scene.ts';
import { type Layer, LAYERS, pictureLanguage, type Wording } from './wording.ts';
import './layers.css';

export { type Layer, LAYERS };

/** One partition, all partitions, only their leaders, or the brokers without any log. */
export type PictureKind = 'partition' | 'cluster' | 'leaders' | 'brokers';

/** What a lesson says about one screen. Without a headline, the stage uses the sentence of the story. */
export interface Direction {
  headline: string;
  /** The names of the nodes that must be in sight. */
  subjects: string[];
  layers: readonly Layer[];
  /** The log of the Partition view: the name of a partition, or '' for the metadata log. */
  partition?: string;
  picture?: PictureKind;
  /** The course draws the brokers in the order of their ids, and every client on the right. */
  isCourse?: boolean;
  /** As in a Wording. */
  withheld?: RegExp;
}

export function classOfLayers(layers: readonly Layer[]): string {
  return LAYERS.filter((layer) => !layers.includes(layer)).map((layer) => `without-${layer}`).join(' ');
}

/** The same run, whose picture has that language and only those layers. */
export function withWording(data: RunData, { language, layers = LAYERS, withheld }: Partial<Wording>): RunData {
  return { ...data, scene: { ...data.scene, wording: { language: pictureLanguage(language), layers, withheld } } };
}

/** The board that the direction names, or else a board with its first client, or else the board of the story. */
export function directedBoard({ scene, nodes }: RunData, moment: number, direction?: Direction): number {
  const named = boardNames(scene).findIndex((name) => name === direction?.partition);
  if (named >= 0) return named;
  const { board } = frameAt(scene, moment);
  const client = direction?.subjects.find((name) => nodes.some((one) => one.name === name && one.kind === 'client'));
  if (client === undefined) return board;
  const hasClient = (index: number) =>
    boardAt(scene, index, moment).rows.some(({ clients }) => clients?.some(({ node }) => nodes[node].name === client));
  return [board, ...scene.partitions.keys()].find(hasClient) ?? board;
}
