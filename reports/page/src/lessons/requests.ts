// The requests that playground/lesson_requests.h answers.
import type { Json } from '../engine/requests.ts';

/** A position in a run: a time, and the last row that has happened. */
export interface RunPoint {
  t: number;
  row: number;
}

export interface Question {
  id: string;
  ask: string;
  /** The answer is one of `options`, a list of them, a number, a list of faults, or any text. */
  kind: 'one_of' | 'some_of' | 'number' | 'design' | 'text';
  options: string[];
  picture: 'partition' | 'cluster' | 'leaders';
  /** The largest number of faults in a design. 0 means no limit. */
  budget?: number;
  /** Designs to choose from, right and wrong ones. */
  designs?: { label: string; json: string }[];
}

/** All questions of a round are answered before the page shows a proof. A design has no curtain. */
export interface Round {
  curtain?: RunPoint;
  questions: Question[];
}

export interface Part {
  /** The scenario, without the lesson. */
  text: string;
  rounds: Round[];
  /** The run needs a moment at each of these times. */
  times: number[];
}

export interface Term {
  name: string;
  meaning: string;
  /** The words that use the term. */
  words: string[];
}

export interface Lesson {
  number: number;
  title: string;
  story: string;
  /** A topic of the course has both: the usual explanation, and where that explanation simplifies. */
  usually: string;
  precisely: string;
  switch_label: string;
  switch_ask: string;
  parts: Part[];
  terms: Term[];
}

export interface Verdict {
  right: boolean;
  /** The learner's answer and the right answer, in words. A design has no single right answer. */
  said: string;
  truth?: string;
  because: string;
  /** Why the right answer is right. A design has no such reason. */
  reason?: string;
  /** What the run shows at `proof`. */
  finding: string;
  proof: RunPoint;
  /** The scenario of a design. `proof` is a position in the run of that scenario. */
  text?: string;
}

/** Answers by the id of their question. */
export type Answers = Record<string, Json>;

interface LessonFile {
  name: string;
  text: string;
}

declare module '../engine/requests.ts' {
  interface Requests {
    lesson: { request: LessonFile; answer: Lesson };
    judge: { request: LessonFile & { question: string; answer: Json }; answer: Verdict };
    sheet: {
      request: LessonFile & { learner: string; sentence: string; first: Answers; last: Answers };
      answer: { file: string; sheet: string };
    };
  }
}
