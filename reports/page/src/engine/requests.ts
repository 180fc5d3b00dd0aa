// The requests that playground/engine.h answers, and the data that `fencepost playground` embeds in its page.
import type { Comparison } from '../charts/overview.ts';
import type { RunData } from '../data.ts';

/** The format of requests and answers that this script understands. It equals kDataFormat in playground/engine.h. */
export const DATA_FORMAT = 5;

/** A mistake in a text. Lines and columns count from 1, and columns count code points. Line 0 means no place. */
export interface Problem {
  line: number;
  column: number;
  width: number;
  /** A stable name, such as "unknown-node". */
  code: string;
  problem: string;
  hint: string;
}

export type Json = string | number | boolean | Json[] | { [key: string]: Json };
/** A place in a scenario, in the form that jsonc-parser's `modify` takes. */
export type Path = (string | number)[];
/** A change to a scenario. An edit without a value removes the member or the item. */
export interface Edit {
  path: Path;
  value?: Json;
}
export type Mode = 'zookeeper' | 'kraft';

/** A fault of the plan. `AppliedFault.of` is an index into the list of these. */
export interface PlannedFault {
  /** The index in the text's "faults" list, or -1 for a step of the boot. */
  index: number;
  kind: string;
  /** For example "pause leader(t-0) for 20 s". */
  text: string;
  /** A fault that waits for a fact or a state has no time. */
  at?: number;
  lasts?: number;
}

/** A setting of the catalogue that has an effect in this scenario. */
export interface ResolvedSetting {
  key: string;
  /** The value in force. It is null if brokers, topics or clients have different values. */
  value: string | number | boolean | null;
  /** Kafka's default in this release. */
  usual: string;
  /** To change the setting, write the new value to each of these places. */
  paths: Path[];
}

export interface RunAnswer {
  /** The data that `report` embeds, with an empty list of causes. */
  run: RunData;
  faults: PlannedFault[];
  settings: ResolvedSetting[];
  /** These edits replace each fault in words by its object. An edit within a fault needs them first. */
  without_words?: Edit[];
  /** These edits, applied in order, move the scenario to the other mode. */
  other_mode: Edit[];
  /** When the first producer starts. */
  first_write?: number;
  /** The first topic. */
  topic?: { name: string; partitions: number; replicas: number };
  /** By topic and partition: the ids of the brokers on which the replicas begin. */
  assignments: Record<string, number[][]>;
  warnings: Problem[];
}

/** A harm over many moments, in microseconds or records. An open range is a lower bound. */
export interface HarmRange {
  text: string;
  least: number;
  most: number;
  is_open: boolean;
}

export interface Harm extends HarmRange {
  label: string;
  is_time: boolean;
  /** If the user's own run lacks the harm: the edits that give the run with the most of it. */
  worst_run?: Edit[];
}

/** The harms over many moments of the faults, as bars and as sentences. `settings` may be empty. */
export interface RangeAnswer {
  tried: string;
  range: string;
  harms: Harm[];
  settings: string;
  caveats: string[];
}

/** A row of the table of `fencepost why`. */
export interface Remedy {
  /** The options and the edits, as `why` prints them. */
  change: string;
  /** The same in plain words. */
  sentence: string;
  /** Only the options. It may be empty. */
  options: string;
  harm: string;
  before: HarmRange;
  after: HarmRange;
  /** False if only another moment or a race has the harm. */
  is_seen: boolean;
  price: string;
  is_trade_off: boolean;
  edits: Edit[];
}

export interface AdviceAnswer {
  /** Says why remedies are missing. It may be empty. */
  note: string;
  /** The number of moments at which the remedies were tried, or 0 if they are the moments of the range. */
  moments: number;
  remedies: Remedy[];
}

export interface WhyAnswer {
  /** The oldest step comes first, and the step that was asked about comes last. */
  steps: { row: number; what: string; why: string }[];
  /** The number of further causes that are left out. */
  left: number;
  /** The story lines that tell the causes, the most important first. */
  lines: number[];
}

/**
 * What the member that names a fault holds:
 * - nodes: "b1", "rack(tokyo)" or a list of such targets;
 * - sides: two lists of targets, as in [["b1"], ["b2", "zookeeper"]];
 * - partition: "t-0"; topic: "t"; rate: "10MB/s"; flag: true.
 */
export type Subject = 'nodes' | 'sides' | 'partition' | 'topic' | 'rate' | 'flag';

export interface FaultField {
  key: string;
  label: string;
  required: boolean;
  /** Values to offer. The first is the default of a required field. The list is empty for "to", which lists brokers. */
  values: Json[];
}

export interface FaultKind {
  /** The key in a scenario, such as "power_loss". */
  kind: string;
  /** The text of a button, such as "Cut the power". */
  label: string;
  meaning: string;
  subject: Subject;
  /** The kinds of node that the subject may name. */
  nodes: ('zookeeper' | 'broker' | 'controller' | 'client')[];
  modes: Mode[];
  /** Whether the fault takes "for", which undoes the fault after that time. */
  can_last: boolean;
  /** Whether this is an operator's action rather than a failure. */
  act: boolean;
  /** Whether adding the fault can change earlier events. The page must then say that the run starts again. */
  restarts: boolean;
  fields: FaultField[];
}

export interface SettingChoice {
  key: string;
  meaning: string;
  values: (string | number | boolean)[];
}

export interface GlossaryTerm {
  name: string;
  meaning: string;
  /** The words that use the term. */
  words: string[];
}

export interface Catalogue {
  terms: GlossaryTerm[];
  faults: FaultKind[];
  /** Versions are listed from the oldest to the newest. A scenario has its version at ["cluster", "version"]. */
  modes: { mode: Mode; label: string; versions: string[] }[];
  settings: SettingChoice[];
  /** The engine refuses a scenario that exceeds one of these. */
  limits: { text_bytes: number; nodes: number; partitions: number; events: number };
}

/** Each request by its "ask". Other modules add their requests with `declare module`. */
export interface Requests {
  /**
   * `name` is the scenario's file name. The run gets an additional moment at each of `times`. With `lanes: false`, the
   * answer comes sooner, but the run is `withoutLanes`.
   */
  run: { request: { text: string; name?: string; times?: number[]; lanes?: boolean }; answer: RunAnswer };
  /** This request is quick if `text` is the text of the last run. */
  why: { request: { text: string; row: number }; answer: WhyAnswer };
  /** These two take dozens of runs. `advice` reuses the runs of the last `range`. */
  range: { request: { text: string }; answer: RangeAnswer };
  advice: { request: { text: string }; answer: AdviceAnswer };
  compare: {
    request: { text: string; label: string; other: string; other_label: string };
    answer: { comparison: Comparison };
  };
  catalogue: { request: Record<string, never>; answer: Catalogue };
}

export interface EmbeddedScenario {
  /** The file name without its extension, such as "zombie-leader". */
  name: string;
  title: string;
  text: string;
  /** A lesson that was named on the command line. */
  own?: true;
  /** The files NAME.LANGUAGE.jsonc beside a lesson. */
  translations?: { language: string; title: string; text: string }[];
}

/** The content of `<script type="application/json" id="playground">`. A page of `report` has no such element. */
export interface Embedded {
  /** The WebAssembly module, compressed with gzip and encoded in base64. */
  module: string;
  /** The licences of the libraries that the module contains. A clone has them in a separate file. */
  licences?: string;
  catalogue: Catalogue;
  library: EmbeddedScenario[];
  lessons: EmbeddedScenario[];
  /** The scenario that was named on the command line. */
  opening?: EmbeddedScenario;
}
