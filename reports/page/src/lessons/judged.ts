// The stored answers to a lesson, with the engine's verdicts.
import type { Engine } from '../engine/client.ts';
import type { Json } from '../engine/requests.ts';
import { type Entry, fileOf } from './contents.ts';
import type { Lesson, Verdict } from './requests.ts';
import { savedOf } from './saved.ts';
import { questionsOf } from './steps.ts';

export type Asker = Pick<Engine, 'ask'>;

export interface JudgedAnswer {
  answer: Json;
  verdict: Verdict;
}

/** By the id of the question. The score counts the first answer, and the page shows the proof of the last one. */
export type Judged = Partial<Record<string, { first: JudgedAnswer; last: JudgedAnswer }>>;

export const isSameAnswer = (one: Json, other: Json): boolean => JSON.stringify(one) === JSON.stringify(other);

/** Leaves out an answer that no longer fits the lesson. The engine is not asked about the answers in `known`. */
export async function judgedAnswers(engine: Asker, file: Entry, lesson: Lesson, known: Judged = {}): Promise<Judged> {
  const saved = savedOf(file);
  const judged: Judged = {};
  for (const { id } of questionsOf(lesson)) {
    if (!saved || !(id in saved.first)) continue;
    const seen = known[id] ? [known[id].first, known[id].last] : [];
    const judge = async (answer: Json) => {
      const same = seen.find((one) => isSameAnswer(one.answer, answer));
      if (same) return same;
      const reply = await engine.ask('judge', { ...fileOf(file), question: id, answer });
      return reply.kind === 'answer' ? seen[seen.push({ answer, verdict: reply.answer }) - 1] : undefined;
    };
    const [first, last] = [await judge(saved.first[id]), await judge(saved.last[id])];
    if (first && last) judged[id] = { first, last };
  }
  return judged;
}
