import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { useKeys } from '../stage/hooks.ts';
import { Transport } from '../stage/transport.tsx';
import { WhyButton } from '../stage/why.tsx';
import { after, type Run, seconds } from './run.js';

const STEPS_PER_SECOND = 6;

interface StepsProps {
  run: Run;
  /** The part of the run that the curtain does not hide. */
  seen: Run;
  row: number;
  /** The rows that Back, Play and Next go through. */
  rows: Int32Array;
  go: (row: number) => void;
}

/** The controls and keys that move the cursor in the lanes, where a step is one listed event. */
export function Steps({ run, seen, row, rows, go }: StepsProps): JSX.Element {
  const [playing, setPlaying] = useState(false);
  const canGoOn = row < (rows.at(-1) ?? 0);
  const step = (by: number) => {
    const at = by > 0 ? after(rows, row) + by - 1 : after(rows, row - 1) + by;
    if (by > 0 ? canGoOn : row > rows[0]) go(rows[Math.max(0, Math.min(rows.length - 1, at))]);
  };
  const toLine = (direction: number) => {
    const lines: number[] = run.story.map((line: { row: number }) => line.row).sort((a: number, b: number) => a - b);
    go(lines[direction > 0 ? after(lines, row) : after(lines, row - 1) - 1] ?? row);
  };
  const toMark = () => go((seen.marks.find((mark: { row: number }) => mark.row > row) ?? seen.marks[0])?.row ?? row);
  const [next, back] = [() => step(1), () => step(-1)];
  const [first, last] = [() => go(rows[0] ?? 0), () => go(rows.at(-1) ?? row)];
  useKeys({
    j: next, ArrowDown: next, ArrowRight: next, k: back, ArrowUp: back, ArrowLeft: back,
    J: () => step(10), PageDown: () => step(10), K: () => step(-10), PageUp: () => step(-10),
    g: first, Home: first, G: last, End: last, n: () => toLine(1), N: () => toLine(-1), v: toMark,
    c: () => run.cause(row) >= 0 && go(run.cause(row)), ' ': () => setPlaying(!playing),
  });
  useEffect(() => {
    if (!playing) return undefined;
    const timer = setTimeout(() => (canGoOn ? step(1) : setPlaying(false)), 1000 / STEPS_PER_SECOND);
    return () => clearTimeout(timer);
  }, [playing, row, canGoOn]);
  return (
    <footer class="lanes-steps">
      <Transport playing={playing} canGoBack={row > rows[0]} canGoOn={canGoOn} onStep={step} onPlay={setPlaying}>
        <input class="time" type="range" aria-label="Time" min={run.data.begins} max={run.data.until} step="1000"
          value={run.t[row]} aria-valuetext={`${seconds(run.t[row])} seconds`}
          onInput={(event) => go(after(run.t, event.currentTarget.valueAsNumber) - 1)} />
        <span class="clock">{seconds(run.t[row])} s</span>
        <WhyButton quiet />
      </Transport>
      <div class="unseen" role="status" aria-live="polite">
        {playing ? 'Playing' : `${seconds(run.t[row])} seconds, ${run.whoOf(row)}: ${run.told(row)}`}
      </div>
    </footer>
  );
}
