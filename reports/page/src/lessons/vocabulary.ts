// Which terms a lesson explains, and which terms the course has explained before a screen.
import type { GlossaryTerm } from '../engine/requests.ts';
import type { Entry } from './contents.ts';
import { KOREAN_TERMS } from './korean_terms.ts';
import type { Step } from './steps.ts';

/** `id` is the name in the English glossary, or else the name that a lesson has given to its own term. */
export interface Term extends GlossaryTerm {
  id: string;
}

/** A lesson's own terms replace those of the glossary. The glossary exists only in English and in Korean. */
export function termsIn(language: string, glossary: GlossaryTerm[], own: GlossaryTerm[] = []): Term[] {
  const usual = glossary.flatMap((term) => {
    const inLanguage = language === 'ko' ? KOREAN_TERMS[term.name] : language === 'en' ? term : undefined;
    return inLanguage && !own.some(({ name }) => name === inLanguage.name) ? { ...inLanguage, id: term.name } : [];
  });
  return [...own.map((term) => ({ ...term, id: term.name })), ...usual];
}

/** Matches a word of the terms, also with a plural "s" or a Korean particle. A setting or a path is one word. */
export function patternOf(terms: GlossaryTerm[]): RegExp {
  const words = terms.flatMap((term) => term.words).sort((a, b) => b.length - a.length)
    .map((word) => word.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`(?<![\\w./\\p{Script=Hangul}])(?:${words.join('|') || '(?!)'})s?(?!\\.?\\w)`, 'giu');
}

/** The first use of each term, in the order of the text. "controller epoch" is no use of "controller". */
export function usesIn(text: string, terms: Term[]): { term: Term; from: number; to: number }[] {
  const termOf = (word: string) => terms.find(({ words }) => words.some((one) => one.toLowerCase() === word));
  const uses = [...text.matchAll(patternOf(terms))].flatMap(({ 0: found, index: from }) => {
    const term = termOf(found.toLowerCase()) ?? termOf(found.toLowerCase().slice(0, -1));
    return term ? { term, from, to: from + found.length } : [];
  });
  return uses.filter(({ term }, at) => uses.findIndex((use) => use.term === term) === at);
}

/** The ids of the terms that a lesson explains before the first picture of a step. */
export function introducedAt({ introductions }: Entry, step: Step): string[] {
  if (step.kind === 'intro') return introductions[step.part === 0 ? 'lesson' : 'switch'] ?? [];
  return step.kind === 'ask' ? introductions[step.question.id] ?? [] : [];
}

/** The ids of all terms that the course has explained up to these steps. Any other lesson may use every term. */
export function knownAfter(contents: Entry[], entry: Entry, steps: Step[]): string[] | undefined {
  const { isTopic, number } = entry;
  if (!isTopic || number === undefined) return undefined;
  const earlier = contents.filter((one) => one.isTopic && (one.number ?? 0) < number);
  return [
    ...earlier.flatMap(({ introductions }) => Object.values(introductions).flatMap((ids) => ids ?? [])),
    ...steps.flatMap((step) => introducedAt(entry, step)),
  ];
}
