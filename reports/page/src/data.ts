// The data of one run, as reports/page/page_data.h writes it. `report` embeds the data, and the playground gets it from
// the engine. Times are microseconds of simulated time. A row is a step of the run: an event or a fault.
import type { Overview } from './charts/overview.ts';
import type { Scene } from './picture/scene.ts';

export type Ink = '' | 'bad' | 'good' | 'warn' | 'note';

export interface StoryLine {
  t: number;
  who: string;
  what: string;
  why: string;
  ink: Ink;
  /** The line as one or two plain sentences. */
  sentence: string;
  /** The part of the sentence that matters most. It may be empty. */
  stress: string;
  /** A few words for the time bar. */
  label: string;
  row?: number;
}

/** A position of the cursor. Each line of the story has one moment. Other moments show what happens between lines. */
export interface Moment {
  t: number;
  /** The last row that has happened. */
  row: number;
  /** The index of the story line whose stop this is, or -1. */
  line: number;
  /** What happens at a moment between lines, such as "b3 copies record C from b2." */
  says?: string;
  /** A sentence that follows the sentence of the moment's story line. */
  remark?: string;
  /** A moment between lines is a stop if it has a label. */
  label?: string;
  /** A record or a vote moves, on the story's board or aside from it, or a watch fires. */
  kind?: 'move' | 'aside' | 'watch';
  /** Between lines, Play passes over a minor moment and waits at news. The other moments are routine. */
  weight?: 'minor' | 'news';
}

export interface AppliedFault {
  row: number;
  /** The index of the fault in the plan. */
  of: number;
  undo: boolean;
  act: boolean;
  kind: string;
  lasts?: number;
  /** Wordings for a band that has no room for the text of the fault's row, from the longest to the shortest. */
  shorter?: string[];
  who: number[];
  from: number[];
  to: number[];
  effect: string;
}

export interface NodeInfo {
  name: string;
  kind: 'zookeeper' | 'broker' | 'controller' | 'client';
}

export interface RunData {
  title: string;
  about: string;
  file: string;
  mode: string;
  kafka: string;
  seed: string;
  fingerprint: string;
  events: number;
  begins: number;
  until: number;
  verdict: string;
  found: string[];
  /** Lines of the text report: why the run failed, each client's totals, the losses, and the count of invariants. */
  complaints: string[];
  clients: string[];
  losses: string;
  score: string;
  hasExpectations: boolean;
  /** The settings with which this mode notices a failure. */
  timeouts: string;
  overview: Overview;
  /** If the run is the worst moment of a window: what all moments did. */
  range?: string;
  /** What the audit that wrote the scenario found. */
  finding?: { title: string; cause: string; fix: string };
  nodes: NodeInfo[];
  partitions: string[];
  faults: AppliedFault[];
  story: StoryLine[];
  /** In the order of time. The last moment is the end of the run. */
  moments: Moment[];
  /** The index of the moment that shows the point of the run best. */
  key: number;
  scene: Scene;
  /** The data lacks what only the lanes show: the facts, the contents of messages, and all fields but "process". */
  withoutLanes?: true;
}

/** What a click on the picture chooses. Nodes have the names that a scenario uses. */
export type Target =
  | { kind: 'node'; name: string }
  | { kind: 'link'; from: string; to: string }
  | { kind: 'rack'; name: string; nodes: string[] };
