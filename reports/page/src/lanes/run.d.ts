// The types of run.js, as far as TypeScript files use it. A row is a step of the run: an event or a fault.
import type { RunData, StoryLine } from '../data.ts';

/** A broken invariant. */
export interface Mark {
  name: string;
  what: string;
  row: number;
  /** False if the scenario expects the violation, or if the Kafka version lacks the guarantee. */
  fails: boolean;
  note: string;
}

export interface Fact {
  name: string;
  isNotable: boolean;
  fields: Record<string, unknown>;
}

/** A part of a node's state. `partition` is -1 for a field of the whole node. */
export interface Field {
  id: number;
  node: number;
  partition: number;
  name: string;
  isText: boolean;
}

export interface Fields {
  find(node: number, name: string, partition?: number): Field | undefined;
  /** Returns the value after the row, or undefined before the field's first value. */
  at(field: Field, row: number): string | number | undefined;
  changes(field: Field): { row: number; value: string | number }[];
}

export class Run {
  constructor(data: RunData);
  readonly data: RunData;
  readonly nodes: RunData['nodes'];
  readonly partitions: string[];
  readonly story: (StoryLine & { row: number })[];
  readonly marks: Mark[];
  readonly fields: Fields;
  /** The number of rows, which is the length of each column below. */
  readonly count: number;
  /** Microseconds of simulated time. */
  readonly t: Float64Array;
  /** The event's number, from 1. A fault has 0. */
  readonly number: Int32Array;
  readonly node: ArrayLike<number>;
  readonly peer: ArrayLike<number>;
  readonly level: Uint8Array;

  /** Returns the run as it is known after the row. */
  upTo(row: number): Run;
  /** Returns the row that sent the message or armed the timer, or -1. */
  cause(row: number): number;
  rowOfEvent(event: number): number;
  /** Returns the row at which the page opens. */
  opening(): number;
  isPeriodic(row: number): boolean;
  isFault(row: number): boolean;
  factsOf(row: number): Fact[];
  nameOf(node: number): string;
  whoOf(row: number): string;
  label(row: number): string;
  /** Describes the row in one line, with its facts and its broken invariants. */
  told(row: number): string;
}

/** Returns the index of the first value above `wanted`. */
export function after(sorted: ArrayLike<number>, wanted: number, from?: number, to?: number): number;
export function seconds(microseconds: number): string;
