// No text of the short course uses a term before its explanation, whatever the learner answers. These tests need no
// browser. course.spec.ts checks the same for everything that the screens show, including the picture.
import { readFileSync } from 'node:fs';
import { splitSettings } from '../../reports/page/src/lessons/settings_line.ts';
import { glossaryIn, unexplainedIn } from './course_terms.ts';
import { expect, test } from './fixture.ts';
import { LESSONS, type Shown, TOPICS } from './lesson_files.ts';

type Topic = (typeof TOPICS)[number];

/** The members that a learner reads. */
const READ = /^(title|story|headline|ask|because|kafka4|label|first_run|usually|precisely)$/;

function englishTexts(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, member]: [string, unknown]) => (typeof member === 'string'
    ? (READ.test(key) ? [member] : []) : key === 'choices' ? Object.keys(member as object) : englishTexts(member)));
}

/** The stretches of a lesson in their order. Each begins with the terms that it introduces. */
function stretchesOf({ path, title, story, lesson }: Topic, language: string): { show?: Shown; texts: string[] }[] {
  const { questions, switch: { questions: switched, ...change }, show, ...ending } = lesson;
  const { texts } = JSON.parse(readFileSync(path.replace(/json$/, 'ko.jsonc'), 'utf8')) as { texts: object };
  const stretch = (shown: Shown | undefined, english: object, keys: RegExp) => ({
    show: shown,
    texts: language === 'en' ? englishTexts(english)
      : Object.entries(texts).flatMap(([key, text]) => (keys.test(key) ? String(text) : [])),
  });
  const asked = (all: typeof questions) => all.map((one) => stretch(one.show, one, new RegExp(`^${one.id}\\.`)));
  return [
    stretch(show, { title, story, show }, /^(title|story|headline|steps)/), ...asked(questions),
    stretch(change.show, change, /^switch/), ...asked(switched),
    stretch(undefined, { ...ending, switch: undefined }, /^(usually|precisely|kafka4|measure)/),
  ];
}

function earlyUses(topics: Topic[], language: string): string[] {
  const glossary = glossaryIn(language);
  const known: string[] = [];
  return topics.flatMap((topic) => stretchesOf(topic, language).flatMap(({ show: { introduces = [] } = {}, texts }) => {
    known.push(...introduces);
    const meanings = introduces.map((id) => glossary.find((term) => term.id === id)?.meaning ?? `${id}: none`);
    return [...meanings, ...texts].flatMap((text) =>
      unexplainedIn(splitSettings(text).words, glossary, known).map((id) => `${topic.name}: ${id} in "${text}"`));
  }));
}

for (const language of ['en', 'ko']) {
  test(`the course explains each term before its first use (${language})`, () => {
    expect(earlyUses(TOPICS, language)).toEqual([]);
  });

  test(`a lesson that comes too early is noticed (${language})`, () => {
    expect(earlyUses([TOPICS[0], TOPICS[2]], language).join('\n')).toContain('107-staying-in-sync: high watermark in');
  });
}

test('each term exists in both languages, is introduced at most once, and a card names only terms', () => {
  const ids = glossaryIn('en').map(({ id }) => id);
  expect(glossaryIn('ko').map(({ id }) => id)).toEqual(ids);
  const introduced = TOPICS.flatMap((topic) => stretchesOf(topic, 'en').flatMap(({ show }) => show?.introduces ?? []));
  expect([...introduced, 'KIP'].sort()).toEqual([...ids].sort());
  for (const { lesson } of LESSONS) expect(ids).toEqual(expect.arrayContaining(lesson.covers));
});
