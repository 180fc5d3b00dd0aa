// The embedded lessons in their order. The first screen lists them without waiting for the engine.
import { parse } from 'jsonc-parser';
import type { Embedded, EmbeddedScenario } from '../engine/requests.ts';
import { chosenLanguage } from './language.ts';
import type { LessonFile } from './requests.ts';

export interface Entry extends EmbeddedScenario {
  isTopic: boolean;
  /** The number that `fencepost lab` shows too. A teacher's own lesson has none. */
  number?: number;
  minutes: number;
  /** The terms that the lesson's card names. */
  covers: string[];
  /** The terms that the lesson explains, by "lesson", "switch" or the id of a question. */
  introductions: Partial<Record<string, string[]>>;
  /** The name of the topic under which a longer lesson is listed. */
  topic?: string;
  /** In the language that the learner has chosen, if the lesson has it. */
  translation?: { title: string; text: string };
}

interface Shown {
  id?: string;
  show?: { introduces?: string[] };
  questions?: Shown[];
}

/** The engine has not checked the lesson of a link yet, so any member can be missing. */
interface LessonMember extends Shown {
  minutes: number;
  number?: number;
  course?: object;
  covers?: string[];
  extends?: number;
  switch?: Shown;
}

const listOf = <Item>(items?: Item[]): Item[] => (Array.isArray(items) ? items.filter(Boolean) : []);

function introductionsOf(lesson: LessonMember): Entry['introductions'] {
  const questions = [lesson, lesson.switch].flatMap((part) => listOf(part?.questions));
  const owners = [{ ...lesson, id: 'lesson' }, { ...lesson.switch, id: 'switch' }, ...questions];
  return Object.fromEntries(owners.map(({ id = '', show }) => [id, listOf(show?.introduces)]));
}

/** Returns the teacher's own lessons by their ids, and then the other lessons by their numbers. */
export function contentsOf(embedded: Embedded): Entry[] {
  const idOf = ({ name }: EmbeddedScenario) => parseInt(name, 10) || 0;
  const files = embedded.lessons
    .map((file) => ({ file, lesson: (parse(file.text) as { lesson: LessonMember }).lesson }));
  return files.map(({ file, lesson }) => {
    const isTopic = lesson.course !== undefined;
    const topic = isTopic ? undefined : files.find((one) => one.lesson.course && idOf(one.file) === lesson.extends);
    return {
      ...file, isTopic, topic: topic?.file.name, minutes: lesson.minutes, number: file.own ? undefined : lesson.number,
      covers: listOf(lesson.covers), introductions: introductionsOf(lesson),
      translation: file.translations?.find(({ language }) => language === chosenLanguage()),
    };
  }).sort((a, b) => (a.number ?? 0) - (b.number ?? 0) || idOf(a) - idOf(b));
}

export const titleOf = ({ title, translation }: Entry): string => translation?.title ?? title;

export function fileOf({ name, text, translation }: Entry): LessonFile {
  return { name, text, translation: translation?.text };
}

/** With `atQuestion`, the lesson opens at its first curtain instead of at the start of its run. */
export function lessonAddress({ name }: Entry, atQuestion = false): string {
  return `#lesson=${encodeURIComponent(name)}${atQuestion ? '&question' : ''}`;
}
