// Whole runs, as reports/page/overview.h and comparison_data.h write them. Times are microseconds.

/** The columns of sim::Sample. */
export type Column =
  | 'acknowledged' | 'write_latency_us' | 'waiting' | 'peak_waiting' | 'oldest_wait_us' | 'lag' | 'follower_lag'
  | 'leaderless' | 'under_replicated' | 'below_min_isr' | 'bytes_to_move' | 'bytes_moved' | 'peak_wait_us'
  | 'peak_lag' | 'peak_follower_lag' | 'peak_leaderless' | 'peak_under_replicated' | 'peak_below_min_isr';

/** One kind of wait in the worst episode. It covers the periods from each `from` to the matching `until`. */
export interface Phase {
  title: string;
  text: string;
  setting: string;
  length: number;
  from: number[];
  until: number[];
}

/** `of` is the index of the fault in the plan. */
export interface FaultSpan { of: number; from: number; until: number; text: string }

export interface Overview {
  until: number;
  /** Sample i is taken at i * step. */
  step: number;
  series: Record<Column, number[]>;
  /** How many samples a rate is taken over. */
  rateSamples: number;
  hasProducers: boolean;
  hasConsumers: boolean;
  bands: FaultSpan[];
  /** Sentences about the worst wait, the harmed records, and the absence of a loss. The last two may be empty. */
  headline: string;
  harm: string;
  relief: string;
  /** Names the settings behind the loss and the longest wait, and Kafka's defaults. It may be empty. */
  settings: string;
  /** The period of the worst wait, and that of all episodes. */
  episode?: [from: number, until: number];
  harmed?: [from: number, until: number];
  phases: Phase[];
  /** A sentence that says where the phases begin, if that is later than their fault. It may be empty. */
  origin: string;
  notes: string[];
  recovery: string;
  /** The limits of the model that the run touches, and a warning if its totals do not add up. */
  caveats: string[];
}

export interface Comparison {
  title: string;
  seed: string;
  headline: string;
  /** Clauses that say how the inputs of A and B differ. */
  changes: string[];
  /** The lines that `compare` prints below its table. The items below a heading begin with a space. */
  conclusion: string[];
  labels: string[];
  fingerprints: string[];
  runs: Overview[];
  rows: { label: string; values: string[]; differs: boolean; isPhase: boolean }[];
}
