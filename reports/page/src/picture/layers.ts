// Leaves the details out of the picture that a lesson has not explained yet. layers.css hides whole elements, and this
// file removes the words that share a label with something else.
import type { RunData } from '../data.ts';
import type { Board, Row, Server } from './scene.ts';
import './layers.css';

/** The same as kLayers in scenarios/lab/staging.h. */
export const LAYERS = ['epochs', 'fetches', 'isr', 'sessions', 'watches', 'watermarks'] as const;
export type Layer = (typeof LAYERS)[number];

/** What a lesson says about one screen. Without a headline, the stage uses the sentence of the story. */
export interface Direction {
  headline: string;
  /** The names of the nodes that must be in sight. */
  subjects: string[];
  layers: readonly Layer[];
}

export function classOfLayers(layers: readonly Layer[]): string {
  return LAYERS.filter((layer) => !layers.includes(layer)).map((layer) => `without-${layer}`).join(' ');
}

type WordedPart = Partial<
  Pick<Row, 'role' | 'detail' | 'asides'> & Pick<Server, 'holds' | 'badge'> & Pick<Board, 'messages'>
>;

/** A label loses the `clause` of a hidden layer. If it still has a `word` of that layer, the whole label goes. */
const WORDS: Partial<Record<Layer, { word: RegExp; clause?: RegExp }>> = {
  epochs: { word: /epoch/i, clause: /(,| in| of|(?<=\/controller)) epoch \d+/g },
  fetches: { word: /^Fetch/ },
  isr: { word: /ISR/, clause: /, ISR( b\d+)+/g },
  watermarks: { word: /high watermark/, clause: /, high watermark \d+/g },
};

function reducedPart(part: WordedPart, layers: readonly Layer[]): WordedPart {
  const hidden = LAYERS.flatMap((layer) => (layers.includes(layer) ? [] : WORDS[layer] ?? []));
  const reduce = (text = '') => {
    const rest = hidden.reduce((left, { clause }) => (clause ? left.replace(clause, '') : left), text);
    return hidden.some(({ word }) => word.test(rest)) ? '' : rest;
  };
  const reduced = { ...part };
  for (const key of ['role', 'detail', 'holds', 'badge'] as const) reduced[key] &&= reduce(part[key]);
  reduced.asides &&= reduced.asides.map((text) => reduce(text)).filter(Boolean);
  reduced.messages &&= reduced.messages.map((one) => ({ ...one, text: reduce(one.text) })).filter(({ text }) => text);
  return reduced;
}

export function withLayers(data: RunData, layers: readonly Layer[]): RunData {
  if (LAYERS.every((layer) => layers.includes(layer))) return data;
  const isWorded = (part: unknown): part is WordedPart => typeof part === 'object' && !Array.isArray(part);
  const parts = data.scene.parts.map((part) => (isWorded(part) ? reducedPart(part, layers) : part));
  return { ...data, scene: { ...data.scene, parts } };
}
