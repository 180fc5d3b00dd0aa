// Which series each chart draws, and how their values are written.
import { exactCount } from '../picture/columns.ts';
import { lengthText, SECOND } from '../stage/words.ts';
import type { Column, Overview } from './overview.ts';

export interface Curve {
  /** The column whose present value stands beside the chart. */
  column: Column;
  /** A column with the peaks between two samples, which the curve includes. */
  peaks?: Column;
  label: string;
  /** The name on the chart, which is that of Kafka's metric if Kafka has one. */
  name: string;
  tone: 'red' | 'blue' | 'amber' | 'green' | 'purple' | 'ink';
  text?: (value: number) => string;
  /** The column counts what happened since the previous sample. */
  isRate?: true;
  /** The curve has another unit than the rest of its chart. */
  hasOwnScale?: true;
}

export interface Chart {
  title: string;
  curves: Curve[];
  /** Each point holds until the next one. The curves are in the order of Scene.countChanges. */
  hasSteps?: true;
  /** The least height of the scale, so that a healthy run does not look like trouble. */
  floor?: number;
  applies?: (run: Overview) => boolean;
}

function bytesText(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${Math.round((10 * bytes) / 1000 ** power) / 10} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
}

const writes = (run: Overview) => run.hasProducers;
// A short reassignment can begin and end between two samples.
const reassigns = ({ series }: Overview) => series.bytes_to_move.some(Boolean) || series.bytes_moved.some(Boolean);

export const CHARTS: Chart[] = [
  { title: 'Writes', floor: 5, applies: writes, curves: [
    { column: 'waiting', peaks: 'peak_waiting', label: 'waiting', name: 'waiting', tone: 'red' },
    { column: 'acknowledged', label: 'done per second', name: 'done per second', tone: 'blue', isRate: true },
  ] },
  { title: 'Write latency', floor: SECOND / 10, applies: writes, curves: [
    { column: 'oldest_wait_us', peaks: 'peak_wait_us', label: 'for the oldest open write', name: 'latency',
      tone: 'ink', text: lengthText },
  ] },
  { title: 'Partitions', hasSteps: true, curves: [
    { column: 'leaderless', peaks: 'peak_leaderless', label: 'without a reachable leader', name: 'offline', tone: 'red' },
    { column: 'under_replicated', peaks: 'peak_under_replicated', label: 'under-replicated',
      name: 'UnderReplicatedPartitions', tone: 'amber' },
    { column: 'below_min_isr', peaks: 'peak_below_min_isr', label: 'below the minimum ISR',
      name: 'UnderMinIsrPartitionCount', tone: 'purple' },
  ] },
  { title: 'Lag in records', floor: 5, applies: (run) => run.hasProducers || run.hasConsumers, curves: [
    { column: 'lag', peaks: 'peak_lag', label: 'of all consumers', name: 'records-lag', tone: 'green' },
    { column: 'follower_lag', peaks: 'peak_follower_lag', label: 'of the last follower', name: 'MaxLag', tone: 'amber' },
  ] },
  { title: 'Reassignment', applies: reassigns, curves: [
    { column: 'bytes_to_move', label: 'left', name: 'left', tone: 'purple', text: bytesText },
    { column: 'bytes_moved', label: 'copied per second', name: 'ReassignmentBytesInPerSec', tone: 'blue',
      text: bytesText, isRate: true, hasOwnScale: true },
  ] },
];

export type Point = [t: number, value: number];

export function pointsOf({ series, step, rateSamples }: Overview, { column, peaks = column, isRate }: Curve): Point[] {
  const sumAt = (i: number) => series[column].slice(Math.max(0, i + 1 - rateSamples), i + 1).reduce((a, b) => a + b);
  return series[column].map((value, i) =>
    [i * step, isRate ? (sumAt(i) * SECOND) / (step * rateSamples) : Math.max(value, series[peaks][i])]);
}

/**
 * A sample sums up the time since the previous one. If a fault begins in that time, the curve keeps its earlier value
 * up to the fault, so that no harm is drawn before its cause.
 */
export function afterCauses(run: Overview, chart: Chart, curve: Curve, samples: Point[]): Point[] {
  const lastFaultIn = (from: number, to: number) =>
    run.bands.filter((band) => from < band.from && band.from <= to).at(-1)?.from;
  const values = run.series[curve.column];
  const points = [...samples];
  const [end, peak] = points.at(-1) ?? [run.until, 0];
  // The last sample also has the peaks up to the end of the run.
  if (!curve.isRate && points.length === values.length && lastFaultIn(end, run.until) !== undefined) {
    points.splice(-1, 1, [end, values[values.length - 1]], [run.until, peak]);
  }
  return points.flatMap(([t, value], i): Point[] => {
    const [since, before] = points[Math.max(0, i - 1)];
    const fault = lastFaultIn(since, t);
    if (chart.hasSteps) return [[fault ?? t, value], [t, values.at(i) ?? value]];
    return fault !== undefined && (curve.isRate || value > before) ? [[fault, before], [t, value]] : [[t, value]];
  });
}

export const peakOf = (points: Point[]): number => Math.max(0, ...points.map(([, value]) => value));
export const valueText = ({ text = exactCount }: Curve, value: number): string => text(value);
