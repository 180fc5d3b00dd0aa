// Puts the labels of the picture into words, in one language and with some layers. See reports/scene/label.h.
import { KOREAN } from './korean.ts';

/** The same as kLayers in scenarios/lab/staging.h. */
export const LAYERS = ['controller-epochs', 'epochs', 'fetches', 'isr', 'sessions', 'watches', 'watermarks'] as const;
export type Layer = (typeof LAYERS)[number];

/** A string is a name or a number. A kind is an English pattern with a "{}" for each value. */
export type Label = string | { kind: string; values?: Label[]; layer?: Layer; otherwise?: Label };

export interface Wording {
  language: string;
  layers: readonly Layer[];
  /** Matches the English words that a course has not explained yet. A label with such a word is hidden. */
  withheld?: RegExp;
}

export const FULL_ENGLISH: Wording = { language: 'en', layers: LAYERS };

const TRANSLATIONS = new Map<string, Partial<Record<string, string>>>([['ko', KOREAN]]);

/** The picture stays English in a language for which it has no words. */
export const pictureLanguage = (wanted = 'en'): string => (TRANSLATIONS.has(wanted) ? wanted : 'en');

/** The layer "epochs" has all kinds of epoch. */
export function shows({ layers }: Wording, layer: Layer): boolean {
  return layers.includes(layer) || (layer === 'controller-epochs' && layers.includes('epochs'));
}

/** Returns undefined for a label that is hidden. A translation can choose its values by number, as in "{1}". */
export function wordsOf(label: Label, wording: Wording): string | undefined {
  const isWithheld = wording.withheld && (typeof label === 'string' ? label : label.kind).search(wording.withheld) >= 0;
  if (typeof label === 'string') return isWithheld ? undefined : label;
  if (isWithheld || (label.layer && !shows(wording, label.layer))) {
    return label.otherwise && wordsOf(label.otherwise, wording);
  }
  const values = (label.values ?? []).map((value) => wordsOf(value, wording));
  if (values.includes(undefined)) return undefined;
  const pattern = TRANSLATIONS.get(wording.language)?.[label.kind] ?? label.kind;
  let next = 0;
  return pattern.replace(/\{(\d?)\}/g, (_, place: string) => values[place ? Number(place) : next++] ?? '');
}
