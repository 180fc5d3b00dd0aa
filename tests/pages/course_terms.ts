// The terms that the short course has explained at each point, as the lessons' files say.
import { readFileSync } from 'node:fs';
import type { Embedded } from '../../reports/page/src/engine/requests.ts';
import { type Term, termsIn, usesIn } from '../../reports/page/src/lessons/vocabulary.ts';
import { writePlayground } from './fixture.ts';

export function glossaryIn(language: string): Term[] {
  const [, json] = /id="playground">(.*?)<\/script>/s.exec(readFileSync(writePlayground().path, 'utf8')) ?? [];
  return termsIn(language, (JSON.parse(json) as Embedded).catalogue.terms);
}

/** The ids of the terms that a text uses although they are not among `known`. */
export function unexplainedIn(text: string, glossary: Term[], known: string[]): string[] {
  return usesIn(text, glossary).map(({ term }) => term.id).filter((id) => !known.includes(id));
}
