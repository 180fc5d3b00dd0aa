// Puts the English of the page and of the engine into Korean, one sentence or label at a time.
import { CONTROLS } from './controls.ts';
import { grammarOf, type Table } from './grammar.ts';
import { IMPACT } from './impact.ts';
import { PHRASES } from './phrases.ts';
import { REMEDIES } from './remedies.ts';
import { STORY } from './story.ts';

export interface Translated {
  text: string;
  /** The part of the text to print in bold. It may be empty. */
  stress: string;
}

/** A `sentence` is listed without its full stop. A `label` is any text that has no full stop. */
export const TABLES: Record<string, Table> = {};
for (const [kind, table] of [CONTROLS, PHRASES, STORY, IMPACT, REMEDIES].flatMap((part) => Object.entries(part))) {
  TABLES[kind] = { ...TABLES[kind], ...table };
}

const MARK = ' (영어)';
/** The engine writes no longer sentence. The limit keeps the time linear in the length of a user's text. */
const LONGEST = 500;
const CACHED_MAX = 5000;

const match = grammarOf(TABLES);
const cache = new Map<string, string | undefined>();

function search(english: string): string | undefined {
  if (!english.endsWith('.')) return match(english, 'label');
  const body = english.slice(0, -1);
  // A phrase of another table has a capital letter when it opens a sentence.
  const korean = match(body, 'sentence') ?? match(body.replace(/^./, (letter) => letter.toLowerCase()), 'sentence');
  return korean && `${korean}.`;
}

function koreanOf(english: string): string | undefined {
  if (english.length > LONGEST) return undefined;
  if (cache.size > CACHED_MAX) cache.clear();
  if (!cache.has(english)) cache.set(english, search(english));
  return cache.get(english);
}

/** What has no pattern stays English, and gets a mark. `stress` is the bold part of the English. */
export function translate(english: string, language: string, stress = ''): Translated {
  if (language !== 'ko' || !english.trim() || /[가-힣]/.test(english)) return { text: english, stress };
  const parts = english.trim().split(/(?<=[.!?]) (?!\()/);
  const koreans = parts.map(koreanOf);
  const texts = parts.map((part, i) =>
    koreans[i]?.replaceAll('*', '') ?? (i + 1 < parts.length && !koreans[i + 1] ? part : part + MARK));
  const at = stress ? parts.findIndex((part) => part.includes(stress)) : -1;
  const text = texts.join(' ');
  if (at < 0 || !koreans[at]) return { text, stress: at < 0 ? '' : stress };
  return { text, stress: (parts[at] === stress ? undefined : koreans[at].split('*').at(1)) ?? texts[at] };
}
