// The embedded lessons in their order. The first screen lists them without waiting for the engine.
import { parse } from 'jsonc-parser';
import type { Embedded, EmbeddedScenario } from '../engine/requests.ts';
import { chosenLanguage } from './language.ts';
import type { LessonFile } from './requests.ts';

export interface Entry extends EmbeddedScenario {
  isTopic: boolean;
  /** Topics are counted from 1, and a longer lesson has the number of its file. */
  number: number;
  minutes: number;
  /** The name of the topic under which a longer lesson is listed. */
  topic?: string;
  /** In the language that the learner has chosen, if the lesson has it. */
  translation?: { title: string; text: string };
}

interface LessonMember {
  lesson: { minutes: number; course?: object; extends?: number };
}

/** Returns the teacher's own lessons, the topics of the course, and then the longer lessons. */
export function contentsOf(embedded: Embedded): Entry[] {
  const entries = embedded.lessons.map((file) => {
    const { minutes, course, extends: extended } = (parse(file.text) as LessonMember).lesson;
    const translation = file.translations?.find(({ language }) => language === chosenLanguage());
    const number = parseInt(file.name, 10) || 0;
    return { ...file, minutes, translation, isTopic: course !== undefined, number, extended };
  }).map(({ extended, ...entry }, _, all) => {
    const topic = entry.isTopic ? undefined : all.find(({ isTopic, number }) => isTopic && number === extended);
    return { ...entry, topic: topic?.name };
  }).sort((a, b) => a.number - b.number);
  const counted = (some: Entry[]) => some.map((entry, at) => ({ ...entry, number: at + 1 }));
  const others = entries.filter(({ own }) => !own);
  return [
    ...counted(entries.filter(({ own }) => own)), ...counted(others.filter(({ isTopic }) => isTopic)),
    ...others.filter(({ isTopic }) => !isTopic),
  ];
}

export const titleOf = ({ title, translation }: Entry): string => translation?.title ?? title;

export function fileOf({ name, text, translation }: Entry): LessonFile {
  return { name, text, translation: translation?.text };
}

/** With `atQuestion`, the lesson opens at its first curtain instead of at the start of its run. */
export function lessonAddress({ name }: Entry, atQuestion = false): string {
  return `#lesson=${encodeURIComponent(name)}${atQuestion ? '&question' : ''}`;
}
