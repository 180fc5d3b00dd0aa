// A learner's answers in the browser's storage. Several tabs share that storage, so each change reads it first. A
// browser that refuses storage keeps the answers until the page is closed.
import { useEffect } from 'preact/hooks';
import type { EmbeddedScenario, Json } from '../engine/requests.ts';
import type { Answers } from './requests.ts';

export interface Saved {
  /** The step that was shown last. */
  at: number;
  first: Answers;
  last: Answers;
  isFinished: boolean;
}

const unstored = new Map<string, string>();

/** All local files share one storage, so the title tells a lesson from a teacher's lesson of the same name. */
const keyOf = ({ name, title }: EmbeddedScenario) => `fencepost lesson ${name} ${title}`;

export function savedOf(file: EmbeddedScenario): Saved | undefined {
  try {
    const saved = JSON.parse(unstored.get(keyOf(file)) ?? localStorage.getItem(keyOf(file)) ?? '') as Saved;
    const isWhole = Number.isInteger(saved.at) && Object.keys(saved.first).every((id) => id in saved.last);
    return isWhole && Object.keys(saved.last).length > 0 ? saved : undefined;
  } catch {
    return undefined;
  }
}

function store(file: EmbeddedScenario, saved?: Saved): void {
  try {
    if (saved) localStorage.setItem(keyOf(file), JSON.stringify(saved));
    else localStorage.removeItem(keyOf(file));
    unstored.delete(keyOf(file));
  } catch {
    unstored.set(keyOf(file), saved ? JSON.stringify(saved) : '');
  }
}

export interface GivenAnswer {
  id: string;
  answer: Json;
  /** The stored answer to this question no longer fits the lesson, so this answer counts as the first one. */
  replacesFirst: boolean;
  /** The ids of all questions of the lesson. */
  questions: string[];
}

/** An answer that another tab has stored earlier remains the first one. */
export function saveAnswer(file: EmbeddedScenario, { id, answer, replacesFirst, questions }: GivenAnswer): void {
  const { at = 0, first: earlier = {}, last = {} } = savedOf(file) ?? {};
  const first = replacesFirst ? { ...earlier, [id]: answer } : { [id]: answer, ...earlier };
  store(file, { at, first, last: { ...last, [id]: answer }, isFinished: questions.every((one) => one in first) });
}

export function saveStep(file: EmbeddedScenario, at: number): void {
  const saved = savedOf(file);
  if (saved && saved.at !== at) store(file, { ...saved, at });
}

export const forgetAnswers = (file: EmbeddedScenario): void => store(file);

/** Calls `onChange` when another tab has changed the storage. */
export function useOtherTabs(onChange: () => void): void {
  useEffect(() => {
    addEventListener('storage', onChange);
    return () => removeEventListener('storage', onChange);
  });
}
