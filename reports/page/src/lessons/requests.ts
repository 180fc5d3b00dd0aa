// The requests that playground/lesson_requests.h answers.
import type { GlossaryTerm, Json } from '../engine/requests.ts';
import type { Direction, PictureKind } from '../picture/layers.ts';

/** A position in a run: a time, and the last row that has happened. */
export interface RunPoint {
  t: number;
  row: number;
}

/** A step that the lesson names. A watch is the first one that fires after `point`. */
export interface PlayedStep extends Direction {
  point: RunPoint;
  is_proof: boolean;
  is_watch: boolean;
}

/** What the expectations concern. The partition '' is the metadata log. */
export interface Subjects {
  partition?: string;
  nodes: string[];
}

export interface Question extends Direction {
  /** What all answers have in common. */
  about: Subjects;
  id: string;
  ask: string;
  /** The answer is one of `options`, a list of them, a number, a list of faults, or any text. */
  kind: 'one_of' | 'some_of' | 'number' | 'design' | 'text';
  options: string[];
  /** By option: its words in the language of the lesson. */
  labels: string[];
  picture: PictureKind;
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

export interface Part extends Direction {
  mode: 'zookeeper' | 'kraft';
  kafka: string;
  /** They lead to the first question. */
  steps: PlayedStep[];
  /** The scenario, without the lesson. */
  text: string;
  rounds: Round[];
  /** The run needs a moment at each of these times. */
  times: number[];
}

export interface Lesson {
  title: string;
  story: string;
  language: string;
  /** What a translation says about itself. */
  notice: string;
  has_measure: boolean;
  /** A topic of the course has both: the usual explanation, and where that explanation simplifies. */
  usually: string;
  precisely: string;
  conclusion: string;
  kafka4: string;
  switch_label: string;
  switch_ask: string;
  parts: Part[];
  /** The lesson's own terms. */
  terms: GlossaryTerm[];
}

export interface Verdict {
  right: boolean;
  /**
   * The learner's answer and the run's answer, in words. A design has no single right answer, and `truth` is empty
   * if the run confirms none of the possible answers.
   */
  said: string;
  truth?: string;
  because: string;
  /** Why the right answer is right. A design has no such reason. */
  reason?: string;
  /** What the run shows at `proof`. */
  finding: string;
  /** The same in one sentence without a time. */
  headline: string;
  about: Subjects;
  /** How the answer differs in Kafka 4. */
  kafka4: string;
  proof: RunPoint;
  steps?: PlayedStep[];
  /** The scenario of a design. `proof` is a position in the run of that scenario. */
  text?: string;
}

/** Answers by the id of their question. */
export type Answers = Record<string, Json>;

export interface Measure {
  label: string;
  /** A value is empty if the run has none. Only a time or a count has an amount. */
  runs: { name: string; value: string; amount?: number }[];
}

export interface LessonFile {
  name: string;
  text: string;
  translation?: string;
}

declare module '../engine/requests.ts' {
  interface Requests {
    lesson: { request: LessonFile; answer: Lesson };
    judge: { request: LessonFile & { question: string; answer: Json }; answer: Verdict };
    measure: { request: LessonFile; answer: Measure };
    sheet: {
      request: LessonFile & { learner: string; sentence: string; first: Answers; last: Answers };
      answer: { file: string; sheet: string };
    };
  }
}
