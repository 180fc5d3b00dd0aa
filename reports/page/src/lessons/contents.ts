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
  /** In the language that the learner has chosen, if the lesson has it. */
  translation?: { title: string; text: string };
}

interface LessonMember {
  lesson: { minutes: number; course?: object };
}

/** Returns the teacher's own lessons, the topics of the course, and then the longer lessons. */
export function contentsOf(embedded: Embedded): Entry[] {
  const entries = embedded.lessons.map((file) => {
    const { minutes, course } = (parse(file.text) as LessonMember).lesson;
    const translation = file.translations?.find(({ language }) => language === chosenLanguage());
    return { ...file, minutes, translation, isTopic: course !== undefined, number: parseInt(file.name, 10) || 0 };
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
