// A learner's answers in the browser's storage. A browser that refuses storage keeps them until the page is closed.
import type { EmbeddedScenario } from '../engine/requests.ts';
import type { Answers } from './requests.ts';

export interface Saved {
  /** The step that was shown last. */
  at: number;
  first: Answers;
  last: Answers;
  isFinished: boolean;
}

const unstored = new Map<string, string>();

/** All local files share one storage, so the title tells a lesson from its translation. */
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

/** Without `saved`, the answers are forgotten. */
export function save(file: EmbeddedScenario, saved?: Saved): void {
  try {
    if (saved) localStorage.setItem(keyOf(file), JSON.stringify(saved));
    else localStorage.removeItem(keyOf(file));
    unstored.delete(keyOf(file));
  } catch {
    unstored.set(keyOf(file), saved ? JSON.stringify(saved) : '');
  }
}
